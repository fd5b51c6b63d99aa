// biome-ignore-all lint/suspicious/noTemplateCurlyInString: this is the variable syntax of cluster files

import { pick } from 'es-toolkit';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { examineCluster } from '../../../packages/aisbf-check/src/cli/doctor/examine-cluster.js';
import { loadCluster } from '../../../packages/aisbf-check/src/cluster-file/load.js';
import { balancerLoopCommand } from '../../../packages/aisbf-check/src/diagnose/phrases/follow-up.js';
import { repeatCommand } from '../../../packages/aisbf-check/src/report/repeat.js';
import { completion, type Received, type Respond, runSpecs, startCluster } from './scripted-cluster.js';

const env = { GATE: 'open-sesame', VISA: 'stamped-sesame' };
const entryKeys = ', headers: { X-Gate-Key: "${GATE}", X-Note: "it\'s `${GATE}`!", Cookie: "visa=${VISA}" }';
const DECLARED = { 'x-gate-key': 'open-sesame', 'x-note': "it's `open-sesame`!", cookie: 'visa=stamped-sesame' };

const declaredIn = ({ headers }: Received) => pick(headers, Object.keys(DECLARED));
const echo: Respond = (request) => ({
  status: 302,
  headers: { location: `/login?from=${request.headers['x-gate-key']}` },
  text: `saw ${Object.values(declaredIn(request)).join(' ')}`,
});

test.each([
  ['{}', DECLARED],
  ['{ X-GATE-KEY: mine, Cookie: b=wrong }', { ...DECLARED, 'x-gate-key': 'mine', cookie: 'visa=stamped-sesame; b=wrong' }],
])('with the headers %s in a spec, the run and its printed command send the same to the balancer', async (own, sent) => {
  const spec = `- { name: a, request: GET /version, headers: ${own} }`;
  const { received, view, document } = await runSpecs(spec, () => ({}), { balancer: echo, entryKeys, env });
  expect(JSON.stringify([view.record, document, received.filter(({ node }) => node !== 'balancer')])).not.toContain('sesame');
  expect(received.filter(({ url }) => url.startsWith('/login'))).toEqual([]);
  const requestOfRun = received.splice(0).filter(({ node, url }) => node === 'balancer' && url === '/version');
  expect(requestOfRun.map(declaredIn)[0]).toEqual(sent);

  const failed = view.cases.find(({ test }) => test.entry === 'balancer') ?? expect.fail('no test of the balancer');
  await execa('sh', ['-c', `${repeatCommand(failed, view)}\n${balancerLoopCommand(view, 1)}`], { env });
  expect(received.map(declaredIn)).toEqual([sent, DECLARED]);
});

test("the file supplies a ticket's credential and its variable, without a warning", async () => {
  const body = JSON.stringify({ model: 'beta/m', messages: [{ role: 'user', content: 'Hi' }] });
  const files = { 't.curl': `curl http://a/api/v1/chat/completions -H 'X-Gate-Key: theirs' -H "X-Note: $NOTE" --json '${body}'` };
  const answer: Respond = () => completion({ content: 'yes' });
  const spec = '- { name: a, as: ops, on: balancer, chat: { file: t.curl } }';
  const { document, received } = await runSpecs(spec, answer, { balancer: answer, entryKeys, env, files, allow: ['spends'] });
  expect(document.verdict).toBe('pass');
  expect(received.filter(({ node, method }) => node === 'balancer' && method === 'POST').map(declaredIn)).toEqual([DECLARED]);
});

const CLIENT_KEYS = ', headers: { X-Client-Id: "${VISA}", X-Client-Secret: "${GATE}", Cookie: canary=always }';

async function runTicket(headers: readonly string[], balancer: Respond = () => completion({ content: 'yes' })) {
  const body = JSON.stringify({ model: 'beta/m', messages: [{ role: 'user', content: 'Hi' }] });
  const options = [...headers, 'X-Trace: 7'].map((header) => `-H '${header}'`).join(' ');
  const files = { 't.curl': `curl http://a/api/v1/chat/completions ${options} --json '${body}'` };
  const cluster = { balancer, entryKeys: CLIENT_KEYS, env, files, nodeIds: ['n1'] };
  return runSpecs('- { name: a, as: ops, chat: { file: t.curl } }', () => completion({ content: 'yes' }), {
    ...cluster,
    allow: ['spends'],
  });
}

test.each([
  { id: 'theirs', secret: ['X-Client-Secret: <redacted>'], atBalancer: env.VISA, isWarned: true },
  { id: env.VISA, secret: ['X-Client-Secret: <redacted>'], atBalancer: env.VISA, isWarned: false },
  { id: '<redacted>', secret: ['X-Client-Secret: theirs'], atBalancer: env.VISA, isWarned: false },
  { id: '<redacted>', secret: [], atBalancer: env.VISA, isWarned: false },
  { id: 'theirs', secret: ['Cookie: theme=dark'], atBalancer: 'theirs', isWarned: false },
  { id: 'theirs', secret: [], atBalancer: 'theirs', isWarned: false },
])('a ticket with the client id $id and $secret sends $atBalancer to the balancer', async ({ id, secret, atBalancer, isWarned }) => {
  const { received, document } = await runTicket([`X-Client-Id: ${id}`, ...secret]);
  const chats = received.filter(({ method }) => method === 'POST');
  const sent = chats.map(({ node, headers }) => [node, [headers['x-client-id'], headers['x-client-secret'], headers['x-trace']]]);
  expect(Object.fromEntries(sent)).toEqual({ n1: [id, undefined, '7'], balancer: [atBalancer, env.GATE, '7'] });
  expect(/t\.curl:1:\d+ the balancer gets x-client-id from entry.headers/.test(JSON.stringify(document))).toBe(isWarned);
  expect(document.exitCode).toBe(0);
});

test("a ticket's chat at the balancer is compared with that at the nodes, although its client id differs", async () => {
  const { document } = await runTicket(['X-Client-Id: theirs', 'X-Client-Secret: theirs'], () => ({ status: 502, text: 'Bad Gateway' }));
  expect(document.differences?.map((difference) => JSON.stringify(difference))).toEqual([expect.stringMatching(/(?=.*"n1")(?=.*502)/)]);
});

test('doctor names entry.headers only while the proxy rejects the run', async ({ signal }) => {
  const node: Respond = () => ({ json: { message: 'running', providers: [], rotations: [], autoselect: [] } });
  const denied = { status: 403, headers: { 'content-type': 'text/html' }, text: '<html>Forbidden</html>' };
  const balancer: Respond = (request) => (request.headers['x-gate-key'] === env.GATE ? node(request) : denied);
  const started = await startCluster('- { name: a, request: GET / }', node, { balancer, entryKeys });
  const linesWith = async (key: string) =>
    JSON.stringify(await examineCluster(await loadCluster(started.cluster, { ...started.env, ...env, GATE: key }), signal));
  expect(await linesWith('expired-key')).toContain('entry.headers');
  expect(await linesWith(env.GATE)).not.toContain('entry.headers');
});
