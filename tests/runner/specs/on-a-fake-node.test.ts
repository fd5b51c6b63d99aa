import { join } from 'node:path';
import { startFakeAisbf } from 'fake-aisbf';
import { expect, test } from 'vitest';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { aProject } from '../../integrations/vitest/project.js';
import { runAndReplay } from '../../support/live-and-replay.js';

async function run(...steps: readonly string[]) {
  await using node = await startFakeAisbf();
  const { folder } = await aProject({
    'c.yaml': `nodes: ["${node.url}"]
identities: [{ id: ops, kind: global, token: "\${OPS}" }, { username: bob, token: "\${STALE}" }]
specs: [${steps.map((step, index) => `{ name: spec ${index}, ${step} }`).join()}]`,
  });
  const env = { OPS: node.globalToken, STALE: 'made-up-token-0123456789' };
  const options = { env, checks: [specs], allow: ['spends'], failOn: 'warning' } as const;
  return (await runAndReplay({ ...options, cluster: join(folder, 'c.yaml') })).document;
}

const ALICE = 'request: GET /api/u/alice/rotations';
const tool = (name: string): string =>
  `as: ops, request: POST /mcp, effect: read, json: { jsonrpc: "2.0", id: 1, method: tools/call, params: { name: ${name} } }`;

test.for([
  'request: GET /dashboard/user/tokens',
  'request: GET /dashboard/users, expect: { status: 4xx }',
  'as: ops, request: GET /api/v1/usage?days=1',
  'as: ops, request: GET /openapi.json, expect: { status: 404 }',
  'as: ops, request: GET /mcp',
  tool('get_server_config'),
])('only a released node can decide %s', async (step) => {
  expect(await run(step)).toMatchObject({
    exitCode: 2,
    findings: [],
    inconclusive: [{ reason: expect.stringContaining('--node-kind real') }],
  });
});

test.for(['/api/v1/usgae', '/dashboard/user/toknes', '/api/rotations/gone'])('%s fails, as on a released node', async (path) => {
  expect(await run(`as: ops, request: GET ${path}`)).toMatchObject({ exitCode: 1 });
});

test.for<[string, string]>([
  [`as: bob, ${ALICE}, expect: { status: 4xx }`, 'the token of "bob"'],
  [`as: bob, ${ALICE}, expect: { status: 403, body: { not: { contains: secret } } }`, 'the token of "bob"'],
  ['as: bob, chat: { model: alpha/chat-model, prompt: Hi }, expect: { refused: true }', 'the token of "bob"'],
  [tool('nope'), "Tool 'nope' not found"],
  [`${tool('nope')}, expect: { status: 200, json: { id: 1 } }`, "Tool 'nope' not found"],
])('%s warns of %s', async ([step, words]) => {
  expect(await run(step)).toMatchObject({
    exitCode: 1,
    findings: [{ id: 'spec-unclear', evidence: { facts: [expect.stringContaining(words)] } }],
  });
});

test('an error that the spec means gives no warning', async () => {
  const document = await run(
    `as: bob, ${ALICE}, expect: { status: 403, json: { error: Invalid authentication token } }`,
    `as: ops, ${ALICE}, expect: { status: 403 }`,
    `as: nobody, ${ALICE}, expect: { status: 401 }`,
    `as: nobody, ${ALICE}, headers: { Authorization: Bearer wrong-token }, expect: { status: 403 }`,
    `${tool('nope')}, expect: { json: { error: { exists: true } } }`,
    tool('list_rotations'),
  );
  expect(document).toMatchObject({ exitCode: 0, findings: [] });
});

test('an unknown token that also fails a test gives one finding', async () => {
  const { findings } = await run(
    `as: bob, ${ALICE}, expect: { status: 403 }`,
    'as: bob, request: GET /api/u/bob/rotations, mayFreezeConfig: true',
  );
  expect(findings).toMatchObject([{ severity: 'error' }]);
});
