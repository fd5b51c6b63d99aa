import { answered } from '../../../../testing/checks/outcomes.js';
import { http, instead, sql } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { returning } from '../../../../testing/stored/store-responses.js';
import type { Cluster } from '../../../cluster-file/cluster.js';
import { consistency } from './check.js';

const item = (change: object): Partial<Cluster> => ({
  consistency: [{ id: 'mine', request: 'GET /version', as: 'ops', project: 'version', expect: 'agree', ...change }],
});

const test = 'aisbf-1/-/-/-/mine';

goesRed(consistency, [
  {
    fault: 'own item',
    test: 'aisbf-3/-/-/-/mine',
    code: 'differs',
    cluster: item({}),
    stillGreen: [test],
    edits: [instead(http({ node: 'aisbf-3', path: '/version' }), answered(200, { version: 'x' }))],
  },
  { fault: 'own item, other value', test, code: 'not-as-declared', cluster: item({ expect: 'equal', value: '1.0' }) },
  {
    fault: 'own item, other rows',
    test,
    code: 'not-as-declared',
    cluster: item({ expect: 'rows', sql: 'SELECT name FROM x' }),
    edits: [instead(sql(/FROM x$/), returning([{ name: 'x' }]))],
  },
  { fault: 'own item, nothing there', test, code: 'empty', cluster: item({ project: 'nothing' }) },
  { fault: 'own item, no projection', test, code: 'empty', cluster: item({ project: 'sort(version)' }) },
]);
