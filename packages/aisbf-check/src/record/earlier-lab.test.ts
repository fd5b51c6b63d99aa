import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { healthy } from '../../testing/stored/records.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { Secret } from '../model/secret.js';
import { withEarlierLabMarked } from './earlier-lab.js';

const { started } = healthy();
const copy: Cluster = { ...omit(started.cluster, ['file']), allow: ['spends', 'mutates', 'harm'] };

test.each<[string, string, Partial<Cluster>, boolean]>([
  ["a lab's copy of a cluster file", '0.1.1', {}, true],
  ['a version that marks its labs', '0.1.2', {}, false],
  ['nodes on other machines', '0.1.1', { nodes: copy.nodes.map((node) => ({ ...node, url: 'http://10.0.0.1:17765' })) }, false],
  ['real nodes behind a tunnel', '0.1.1', { identities: [{ id: 'ops', kind: 'global', token: new Secret('OPS_TOKEN', '') }] }, false],
  ['a file that the user named', '0.1.1', { file: 'staging.yaml' }, false],
  ['fewer permissions', '0.1.1', { allow: ['spends'] }, false],
])('a record of %s', (_, tool, change, isLab) => {
  expect(withEarlierLabMarked({ ...started, tool, cluster: { ...copy, ...change } }).cluster.lab !== undefined).toBe(isLab);
});
