import { expect, test } from 'vitest';
import { parseCluster } from '../cluster-file/load.js';
import type { TestCase } from '../model/test-case.js';
import { specsOf } from '../specs/file/load-specs.js';
import { readableCaseName, specTestName } from './test-names.js';

const CLUSTER_FILE = `nodes: [{ id: n1, url: "http://n1.test" }, { id: n2, url: "http://n2.test" }]
identities: [{ id: ops, kind: global, token: "\${TOKEN}" }]
consistency:
  - { id: models, request: GET /, project: providers, expect: agree }
  - { id: index, request: GET /, project: providers, expect: equal, value: [alpha] }`;
const cluster = parseCluster(CLUSTER_FILE, { file: 'aisbf-check.yaml', env: { TOKEN: 'a-global-token' }, readFile: () => '' });
const specs = specsOf('[{ name: one, as: ops, request: GET / }, { name: two, as: [ops, nobody], request: GET / }]', cluster);

test.each<[string, TestCase]>([
  ['one on n1', { check: 'specs', part: 'one', node: 'n1', identity: 'ops' }],
  ['two as nobody through the balancer', { check: 'specs', part: 'two', entry: 'balancer' }],
  ['n1 has the same models as the other nodes', { check: 'consistency', part: 'models', node: 'n1' }],
  ['n1 has the expected index', { check: 'consistency', part: 'index', node: 'n1' }],
  ['chat as ops on n1', { check: 'route-matrix', route: 'chat', identity: 'ops', node: 'n1' }],
  ['shared cache of chat (one) on n1', { check: 'shared-cache', route: 'chat', part: 'one', node: 'n1' }],
])('a test is named "%s"', (name, testCase) => {
  expect(readableCaseName(testCase, { ...cluster, specs })).toBe(name);
});

test('a spec without a node runs in the stores', () => {
  expect(specTestName({ check: 'specs' }, { identities: [] })).toBe('in the stores');
});
