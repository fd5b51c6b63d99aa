import { request as httpRequest, type IncomingHttpHeaders, type IncomingMessage, type ServerResponse } from 'node:http';
import { join } from 'node:path';
import { pipeline, type Transform } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { constants, createBrotliCompress, createGzip } from 'node:zlib';
import { omit } from 'es-toolkit';
import { expect, test } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { contractOf } from '../../packages/aisbf-check/src/contracts/registry.js';
import { diagnose } from '../../packages/aisbf-check/src/diagnose/diagnose.js';
import { judgeRecord } from '../../packages/aisbf-check/src/judge/judge.js';
import { startFakeAisbf } from '../../packages/fake-aisbf/src/index.js';
import { aWorkspace } from '../cli/command-line.js';
import { runAndReplay } from '../support/live-and-replay.js';
import { chatText } from '../support/openai-client.js';
import { httpServer } from './support/servers.js';

type Deliver = (answer: IncomingMessage, response: ServerResponse, sent: IncomingHttpHeaders) => void;

const edge = (to: string, deliver: Deliver) =>
  httpServer((request, response) => {
    const { method, url, headers } = request;
    const forwarded = httpRequest(`${to}${url}`, { method, headers, agent: false }, (answer) => {
      response.statusCode = answer.statusCode ?? 0;
      for (const name of ['content-type', 'content-encoding']) if (answer.headers[name]) response.setHeader(name, answer.headers[name]);
      deliver(answer, response, headers);
    });
    request.pipe(forwarded.on('error', () => response.destroy()));
  });

const plain: Deliver = (answer, response) => answer.pipe(response);
const buffering: Deliver = async (answer, response) => response.end(await buffer(answer));
const compressing =
  (encoding: string, createEncoder: () => Transform): Deliver =>
  (answer, response, sent) =>
    sent['accept-encoding']?.includes(encoding)
      ? pipeline(answer, createEncoder(), response.setHeader('content-encoding', encoding), () => response.end())
      : answer.pipe(response);
const gzip = compressing('gzip', createGzip);
const brotli = compressing('br', createBrotliCompress);
const flushedGzip = compressing('gzip', () => createGzip({ flush: constants.Z_SYNC_FLUSH }));
const againstBots: Deliver = (answer, response, sent) => {
  if (!sent['user-agent']?.startsWith('OpenAI/JS')) return plain(answer, response, sent);
  answer.resume();
  response.writeHead(403, { 'content-type': 'text/plain' }).end('Your request was blocked.');
};

async function run(node: string, balancer: string, checkIds: readonly string[], declared: object = {}) {
  await using place = await aWorkspace();
  const identities = [{ id: 'ops', kind: 'global', token: `\${OPS}` }];
  await place.write('app.yaml', '- { name: streams, as: ops, chat: { model: beta/chat-model, prompt: Hello, stream: true } }');
  await place.write(
    'cluster.yaml',
    JSON.stringify({ nodes: [{ id: 'n1', url: node }], entry: { url: balancer }, identities, ...declared }),
  );
  const checks = allChecks.filter(({ id }) => checkIds.includes(id));
  const cluster = join(place.folder, 'cluster.yaml');
  const { record } = (await runAndReplay({ cluster, checks, env: { OPS: 'global-token' }, quick: 'specs' in declared })).view;
  // On a busy machine, the recorded pauses of this process would withdraw the failures.
  const calm = { ...record, ...(record.ended && { ended: omit(record.ended, ['observer']) }) };
  return diagnose(judgeRecord(calm, checks, contractOf), new Date());
}

const SPEC = { allow: ['spends'], specs: ['app.yaml'] };
const ROUTE = { allow: ['spends'], routes: [{ id: 'chat', model: 'beta/chat-model', identities: ['ops'], expect: { streaming: true } }] };
const AT_BALANCER = 'error: Compression holds back streams through the balancer';

test.each([
  ['gzip at the edge fails a route', plain, gzip, ROUTE, [AT_BALANCER]],
  ['Brotli at the edge fails a quick run of specs', plain, brotli, SPEC, [AT_BALANCER]],
  [
    "gzip in a node's proxy is not blamed on the balancer",
    gzip,
    plain,
    ROUTE,
    [expect.stringContaining('Compression holds back streams from n1')],
  ],
  ['a buffer is not blamed on compression', plain, buffering, SPEC, [expect.stringMatching(/^error: .*\(buffered\)/)]],
  ['gzip that flushes each event passes', plain, flushedGzip, SPEC, []],
  ['gzip passes if the stream comes in one piece anyway', buffering, gzip, SPEC, []],
])('%s', async (_, atNode, atBalancer, declared, expected) => {
  await using node = await startFakeAisbf();
  await using front = await edge(node.url, atNode);
  await using balancer = await edge(front.url, atBalancer);
  const findings = await run(front.url, balancer.url, ['specs', 'streaming'], declared);
  expect(findings.map(({ severity, title }) => `${severity}: ${title}`)).toEqual(expected);
  for (const { title, next } of findings) expect(next?.includes('--compressed'), next).toBe(title.includes('Compression'));
});

test('a rule against bots that rejects the openai package is a warning', async () => {
  await using node = await startFakeAisbf();
  await using balancer = await edge(node.url, againstBots);
  await expect(chatText({ baseURL: `${balancer.url}/api/v1`, apiKey: 'global-token' })).rejects.toThrow('403');
  const findings = await run(node.url, balancer.url, ['balancer-parity']);
  expect(findings).toMatchObject([{ severity: 'warning', title: expect.stringContaining('openai'), culprits: [{ level: 'balancer' }] }]);
});
