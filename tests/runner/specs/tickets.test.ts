import { expect, test } from 'vitest';
import { renderTerminal } from '../../../packages/aisbf-check/src/report/terminal.js';
import { completion, type Respond, runSpecs } from './scripted-cluster.js';

const NOT_FOUND = { status: 404, json: { detail: 'Not found' } };
const MODEL_AT: Readonly<Record<string, string>> = {
  '/api/v1/chat/completions': 'rotation/support',
  '/api/u/alice/chat/completions': 'rotation/support',
  '/api/rotations/chat/completions': 'support',
  '/api/autoselect/chat/completions': 'auto',
  '/api/beta/chat/completions': 'beta/m',
};

const node: Respond = ({ url, body, headers }) => {
  if (url === '/') return { json: { message: 'running', providers: ['beta'], rotations: ['support'], autoselect: ['auto'] } };
  if (headers.authorization === 'Bearer token-of-alice' && !url.startsWith('/api/u/'))
    return { status: 403, json: { error: 'User tokens cannot access global endpoints.' } };
  if (url.startsWith('/api/v2/')) return { status: 400, json: { detail: 'Provider v2 not found' } };
  return body.includes(`"model":"${MODEL_AT[url]}"`) ? completion({ content: 'yes' }) : NOT_FOUND;
};
const servesAll: Respond = (request) => (request.method === 'POST' ? completion({ content: 'yes' }) : node(request));

interface Ticket {
  readonly model?: string;
  readonly options?: string;
  readonly as?: string;
  readonly beside?: string;
  readonly nodes?: Respond;
  readonly balancer?: Respond;
}

function run(
  base: string,
  { model = 'rotation/support', options = '', as = 'ops', beside = '', nodes = node, balancer = node }: Ticket = {},
) {
  const body = JSON.stringify({ model, messages: [{ role: 'user', content: 'Hi' }] });
  const files = { 't.curl': `curl https://a.example${base}/chat/completions --json '${body}' ${options}` };
  const spec = `- { name: a, as: ${as}, chat: { file: t.curl, ${beside} }, expect: { content: 'yes' } }`;
  return runSpecs(spec, nodes, { files, balancer, allow: ['spends'] });
}

test('a token in another header is a warning that says what to send', async () => {
  const { document } = await run('/api/v1', { options: "\\\n -H 'x-api-key: hush'" });
  const facts = [expect.stringMatching(/t\.curl:2:5 .*x-api-key.*401.*Bearer \$TOKEN/)];
  expect(document).toMatchObject({ verdict: 'warn', findings: [{ firstCheck: expect.stringContaining('Bearer'), evidence: { facts } }] });
  expect(JSON.stringify(document)).not.toContain('hush');
});

test.each([
  ['/api/rotations', 'support', '', 'rotation/support'],
  ['/api/rotations', 'other', 'model: support', 'rotation/support'],
  ['/api/rotations', 'other', 'model: rotation/support', 'rotation/support'],
  ['/api/autoselect', 'auto', '', 'autoselect/auto'],
])('%s with the model %s and { %s } calls %s', async (base, model, beside, route) => {
  const { document, view } = await run(base, { model, beside });
  expect(document.verdict).toBe('pass');
  expect(view.ctx.cluster.specs?.[0]?.steps[0]?.action).toMatchObject({ model: route });
});

test.each([
  ['/api/rotations', 'rotation/support', 'support'],
  ['/api/beta', 'm', 'beta/m'],
])('%s with the model %s is sent as written, and fails', async (base, model, accepted) => {
  const { document } = await run(base, { model });
  expect(document.findings).toMatchObject([{ id: 'spec-fails', firstCheck: expect.stringContaining(`send the model ${accepted}.`) }]);
});

const OTHER_PATHS = [
  ['/v1', 'ops', '/api/v1'],
  ['/api/v1/', 'ops', '/api/v1'],
  ['/api/v2', 'ops', '/api/v1'],
  ['/v1', 'alice', '/api/u/alice'],
];

test.each(OTHER_PATHS)('%s as %s has no result if only the balancer serves it', async (base, as, right) => {
  const { document, results, view } = await run(base, { as, balancer: servesAll });
  expect(renderTerminal(view, document, { color: false, width: 100 })).toMatch(/specs( +1 untested){3} +✓/);
  const facts = [expect.stringMatching(`nodes were not tested.*${right}/chat/completions`)];
  expect(document).toMatchObject({ exitCode: 2, findings: [{ id: 'spec-unclear', evidence: { facts } }] });
  expect(results.filter(({ status }) => status === 'pass')).toHaveLength(1);
});

test('a spec with on: balancer passes on a path that only the balancer serves', async () => {
  const body = JSON.stringify({ model: 'rotation/support', messages: [{ role: 'user', content: 'Hi' }] });
  const files = { 't.curl': `curl https://a.example/v1/chat/completions --json '${body}'` };
  const spec = "- { name: a, as: ops, on: balancer, chat: { file: t.curl }, expect: { content: 'yes' } }";
  expect(await runSpecs(spec, node, { files, balancer: servesAll, allow: ['spends'] })).toMatchObject({ exitCode: 0, findings: [] });
});

test.each(OTHER_PATHS)('%s as %s fails on its path if nobody serves it', async (base, as, right) => {
  const { document } = await run(base, { as });
  expect(document).toMatchObject({ exitCode: 1, findings: [{ id: 'spec-fails', firstCheck: expect.stringContaining(right) }] });
});

test.each<[string, string, Ticket]>([
  ['one node serves the path too', '/v1', { nodes: (request) => (request.node === 'n1' ? servesAll : node)(request) }],
  ['the nodes have the path, but not the route', '/api/v1', { model: 'rotation/other' }],
  ["the balancer's reply is wrong", '/v1', { balancer: () => completion({ content: 'no' }) }],
])('the run stays red if %s', async (_, base, ticket) => {
  expect(await run(base, { balancer: servesAll, ...ticket })).toMatchObject({ exitCode: 1 });
});

test.each([
  ['names no upstream', '', '', 'fail'],
  ['names an undeclared node', 'old-1', '', 'fail'],
  ['names a declared node', 'n2', '', 'unknown'],
  ['is its only target', '', 'on: balancer', 'pass'],
])('a written path that only the balancer serves, which %s', async (_, upstream, keys, verdict) => {
  const balancer: Respond = () => ({ headers: { 'x-upstream': upstream } });
  const spec = `- { name: a, as: ops, request: GET /api/v1/stock, ${keys} }`;
  const { document, view } = await runSpecs(spec, node, { balancer, entryKeys: ', upstreamHeader: x-upstream' });
  expect(document.verdict).toBe(verdict);
  expect(renderTerminal(view, document, { color: false, width: 300 }).includes('add on: balancer')).toBe(verdict !== 'pass');
});
