import { answered } from '../../../../testing/checks/outcomes.js';
import { http, instead } from '../../../../testing/stored/edits.js';
import { goesRed } from '../../../../testing/stored/reds.js';
import { nodeModels } from './check.js';

goesRed(nodeModels, [
  {
    fault: 'nothing listed',
    test: 'aisbf-3/-/-/-/models',
    code: 'empty',
    edits: [instead(http({ node: 'aisbf-3', path: /\/models$/ }), answered(200, { object: 'list', data: [] }))],
  },
  {
    fault: 'token refused on one node',
    record: 'node-lacks-global-token@aisbf-1',
    test: 'aisbf-1/-/-/-/models-global',
    code: 'refused',
    stillGreen: ['aisbf-1/-/-/-/models'],
  },
  {
    fault: 'token refused everywhere',
    test: 'aisbf-3/-/-/-/models-global',
    status: 'not-evaluated',
    code: 'need-missing',
    edits: [instead(http({ identity: 'ops' }), answered(403, { error: 'Invalid authentication token' }))],
  },
]);
