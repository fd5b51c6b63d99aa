import { request as httpRequest, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { gzipSync } from 'node:zlib';
import { afterAll, beforeAll, expect, it } from 'vitest';
import { allChecks } from '../../packages/aisbf-check/src/checks/registry.js';
import { parseCluster } from '../../packages/aisbf-check/src/cluster-file/load.js';
import { type FakeAisbf, startFakeAisbf } from '../../packages/fake-aisbf/src/index.js';
import { runAndReplay } from '../support/live-and-replay.js';
import { httpServer } from './support/servers.js';

let node: FakeAisbf;
beforeAll(async () => {
  node = await startFakeAisbf();
});
afterAll(() => node[Symbol.asyncDispose]());

type Deliver = (body: Buffer, response: ServerResponse, request: IncomingMessage) => void;

const proxy = (to: string, deliver: Deliver) =>
  httpServer((request, response) => {
    const sent = httpRequest(`${to}${request.url}`, { method: request.method, headers: request.headers, agent: false }, (answer) => {
      response.statusCode = answer.statusCode ?? 0;
      for (const name of ['content-type', 'content-encoding']) if (answer.headers[name]) response.setHeader(name, answer.headers[name]);
      buffer(answer).then(
        (body) => deliver(body, response, request),
        () => response.destroy(),
      );
    });
    request.pipe(sent.on('error', () => response.destroy()));
  });

const plain: Deliver = (body, response) => response.end(body);
const gzip =
  (encode: (body: Buffer) => Buffer): Deliver =>
  (body, response, { headers }) =>
    headers['accept-encoding'] === 'gzip' ? response.setHeader('content-encoding', 'gzip').end(encode(body)) : response.end(body);
const cut =
  (bytes: number): Deliver =>
  (body, response) =>
    body.length <= bytes
      ? response.end(body)
      : response.setHeader('content-length', body.length).write(body.subarray(0, bytes), () => response.socket?.end());
const page: Deliver = (body, response) =>
  [401, 403].includes(response.statusCode)
    ? response.writeHead(200, { 'content-type': 'text/html' }).end('<title>Console</title>')
    : response.end(body);

it.each([
  ['a balancer that compresses', plain, gzip(gzipSync), []],
  ['a node that compresses', gzip(gzipSync), plain, []],
  ['a node that says gzip and sends plain text', gzip((body) => body), plain, ['n1 sends compressed responses that clients cannot read']],
  [
    'a balancer that compresses twice',
    plain,
    gzip((body) => gzipSync(gzipSync(body))),
    ['Compressed responses through the balancer are unreadable'],
  ],
  ['a balancer that cuts at 4 kB', plain, cut(4096), ['Long responses through the balancer arrive truncated']],
  ['a balancer that cuts at 64 kB', plain, cut(65_536), ['Long responses through the balancer arrive truncated']],
  ['a balancer with a page for errors', plain, page, ['Node errors arrive as a success page through the balancer']],
])('%s', async (_, atNode, atBalancer, titles) => {
  await using front = await proxy(node.url, atNode);
  await using balancer = await proxy(front.url, atBalancer);
  const text = JSON.stringify({
    nodes: [{ id: 'n1', url: front.url }],
    entry: { url: balancer.url, maxBodyBytes: 100_000 },
    identities: [
      { id: 'ops', kind: 'global', token: `\${OPS_TOKEN}` },
      { username: 'alice', token: `\${ALICE_TOKEN}` },
    ],
  });
  const cluster = parseCluster(text, {
    file: 'delivery.yaml',
    env: { OPS_TOKEN: 'global-token', ALICE_TOKEN: 'alice-token' },
    readFile: () => '',
  });
  const checks = allChecks.filter(({ id }) => ['node-health', 'balancer-parity', 'private-responses'].includes(id));
  const { document } = await runAndReplay({ cluster, checks });
  expect(document.findings.filter(({ severity }) => severity !== 'warning').map(({ title }) => title)).toEqual(titles);
});
