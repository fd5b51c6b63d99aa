import { expect, test } from 'vitest';
import { authenticationComplaints, tokenComplaint } from '../../packages/aisbf-check/src/cli/doctor/tokens.js';
import type { JudgedCase } from '../../packages/aisbf-check/src/judge/run-view.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const judged = (node: string, status: 'pass' | 'fail' | 'not-evaluated', reason: string): JudgedCase => ({
  id: `identities/${node}/alice/-/-/accepted`,
  factors: {},
  test: { check: 'identities', node, identity: 'alice', part: 'accepted' },
  result: { status, code: status === 'fail' ? 'refused' : 'ok', reason, evidence: [], data: {} },
});

test('names the node if one of three nodes rejects a token', () => {
  const cases = [judged('n1', 'pass', 'fine'), judged('n2', 'fail', 'alice is refused: unknown-token'), judged('n3', 'pass', 'fine')];
  expect(tokenComplaint('alice', cases)).toEqual({
    title: 'token of alice',
    state: 'problem',
    detail: 'accepted by 2 of 3 nodes; n2: alice is refused: unknown-token',
  });
});

test('groups nodes that reject a token for the same reason, and passes a token only if every node accepts it', () => {
  const refused = (node: string) => judged(node, 'fail', 'refused');
  expect(tokenComplaint('alice', [refused('n1'), refused('n2')]).detail).toBe('accepted by 0 of 2 nodes; n1, n2: refused');
  expect(tokenComplaint('alice', [judged('n1', 'pass', ''), judged('n2', 'not-evaluated', 'drained')]).state).toBe('note');
  expect(tokenComplaint('alice', [judged('n1', 'pass', ''), judged('n2', 'pass', '')])).toMatchObject({ state: 'ok' });
});

test('reports a node that requires no token', () => {
  const at = (node: string, status: 'pass' | 'fail'): JudgedCase => {
    const one = judged(node, status, 'n lets in a caller without a token');
    return { ...one, test: { check: 'identities', node, part: 'no-token' }, result: { ...one.result, code: 'let-in' } };
  };
  expect(authenticationComplaints([at('n1', 'pass'), at('n2', 'fail')])).toMatchObject([
    { state: 'problem', detail: 'no valid token is needed on n2' },
  ]);
  expect(authenticationComplaints([at('n1', 'pass')])).toMatchObject([{ state: 'ok' }]);
});

test('doctor exits 1 if a node rejects a token, and requests no listing of a user', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode({ token: 'another-token-of-this-node' });
  const user = `  - { id: alice, kind: user, username: alice, token: "\${TINY_TOKEN}" }\n`;
  await place.write('aisbf-check.yaml', tinyClusterFile([one, two]) + user);
  const ran = await place.run('doctor', '--json');
  expect(ran.exitCode).toBe(1);
  const told: { readonly title: string; readonly state: string; readonly detail: string }[] = JSON.parse(ran.stdout);
  expect(told.find(({ title }) => title === 'token of ops')).toMatchObject({
    state: 'problem',
    detail: expect.stringMatching(/^accepted by 1 of 2 nodes; n2: /),
  });
  // Each undeclared store gets one note, which has the line to add.
  expect(
    told
      .filter(({ state, title }) => state === 'note' && !title.startsWith('lab engine'))
      .map(({ title, detail }) => [title, /; add \w+: \{/.test(detail)]),
  ).toEqual([
    ['MySQL', true],
    ['Redis', true],
  ]);
  // GET /api/u/NAME/none/models is not a listing, so the node neither loads nor caches the user's configuration.
  const ofUsers = [...one.requests, ...two.requests].filter((line) => line.includes('/api/u/'));
  expect(new Set(ofUsers)).toEqual(new Set(['GET /api/u/alice/none/models']));
});

test.each([
  ['a logged request with a field that nodes drop', '[{ name: a, as: ops, chat: { file: r.json } }]', 'note', 0],
  ['a key that has no effect', '{ defaults: { cache: allow }, specs: [{ name: a, request: GET / }] }', 'problem', 1],
])('doctor tells whether %s needs a repair', async (_what, specs, state, exitCode) => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('r.json', JSON.stringify({ model: 'a/b', messages: [{ role: 'user', content: 'Hi' }], seed: 1 }));
  await place.write('aisbf-check.yaml', `${tinyClusterFile([node])}specs: [app.yaml]\n`);
  await place.write('app.yaml', specs);
  const ran = await place.run('doctor', '--json');
  expect(JSON.parse(ran.stdout)).toContainEqual({ title: 'cluster file', state, detail: expect.stringContaining('app.yaml') });
  expect(ran.exitCode).toBe(exitCode);
});
