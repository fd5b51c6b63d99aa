import { expect, test } from 'vitest';
import { renderJUnit } from '../../../packages/aisbf-check/src/report/junit.js';
import { completion, type Received, runSpecs } from './scripted-cluster.js';

const SPEC = '- { name: version, request: GET /version }';
const clusterKeys = `routes:
  - id: capital
    model: alpha/m
    identities: [ops]
    expect:
      maxTokens: 100
      content: Paris
consistency:
  - id: region
    request: GET /region
    project: name
    expect: agree
`;

const respond = ({ node, method, url }: Received) => {
  if (method === 'POST') return completion({ content: node === 'n2' ? 'Rome' : 'Paris' }, { usage: { total_tokens: 5 } });
  return url === '/region' ? { json: { name: node === 'n3' ? 'us' : 'eu' } } : { json: {} };
};

test('routes and consistency items are listed as specs, keep their test ids, and fail at their lines', async () => {
  const specs = ['version', 'route capital', 'consistency region'];
  const { document, view } = await runSpecs(SPEC, respond, { clusterKeys, allow: ['spends'], specs, checks: undefined });
  const failures = document.specs?.map(({ name, line, tests }) => ({
    name,
    line,
    failed: tests.flatMap(({ id, failure }) => (failure === undefined ? [] : `${id} at ${failure.line}`)),
  }));
  expect(failures).toEqual([
    { name: 'version', line: 1, failed: [] },
    { name: 'route capital', line: 12, failed: ['route-matrix/n2/ops/capital/direct/- at 17'] },
    { name: 'consistency region', line: 19, failed: ['consistency/n3/-/-/-/region at 22'] },
  ]);
  expect(document.exitCode).toBe(1);
  expect(renderJUnit({ view, document, causes: new Map() })).toMatch(
    /<testcase classname="consistency" name="consistency\/n3[^>]*aisbf-check\.yaml" line="22"/,
  );
});

test('selecting a short form by name runs only its tests', async () => {
  const { view, document } = await runSpecs(SPEC, respond, { clusterKeys, specs: ['consistency region'], checks: undefined });
  expect(view.cases.map(({ id }) => id)).toEqual(['n1', 'n2', 'n3'].map((node) => `consistency/${node}/-/-/-/region`));
  expect(document.specs?.map(({ name }) => name)).toEqual(['consistency region']);
});

test('a spec may not have the name of a short form', async () => {
  const running = runSpecs('- { name: route capital, request: GET /version }', respond, { clusterKeys });
  await expect(running).rejects.toThrow('route capital of the cluster file has the same name');
});

test.each([
  ['models', '', 2],
  ['rotations', '', 2],
  ['rotations', ', mayFreezeConfig: true', 0],
  ['archive', '', 0],
])("an item that reads a user's %s%s ends the run with %i, and is sent only if that is 0", async (listing, option, exitCode) => {
  const item = `consistency: [{ id: own, request: "GET /api/u/{username}/${listing}", as: alice${option} }]`;
  const { document, received } = await runSpecs(SPEC, respond, { clusterKeys: item, specs: ['consistency own'], checks: undefined });
  expect(document.exitCode).toBe(exitCode);
  expect(received.filter(({ url }) => url === `/api/u/alice/${listing}`)).toHaveLength(exitCode === 0 ? 3 : 0);
  const reasons = document.inconclusive.map(({ reason }) => reason);
  expect(reasons).toEqual(exitCode === 0 ? [] : [expect.stringMatching(/freezes the configuration of alice.*mayFreezeConfig: true/)]);
});
