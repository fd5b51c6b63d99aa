import { expect, it } from 'vitest';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import type { ConsistencyItem } from '../../cluster-file/cluster.js';

const checks = checksNamed('node-health', 'consistency');

it.each<readonly [string, Omit<ConsistencyItem, 'id' | 'request'>]>([
  ['Spec "typo": rotation matches nothing in the response', { project: 'rotation', expect: 'agree' }],
  ['Spec "typo": `project` matches nothing in the response', { project: 'a.path.that.is.too.long.for.a.title', expect: 'agree' }],
  ['Spec "typo": no node returns the declared value', { project: 'providers', expect: 'equal', value: ['delta'] }],
])('names the kind of mismatch: %s', (title, spec) => {
  const { findings } = diagnosedRerun({ checks, cluster: { consistency: [{ id: 'typo', request: 'GET /', ...spec }] } });
  expect(findings).toMatchObject([{ id: 'not-as-declared', title }]);
});
