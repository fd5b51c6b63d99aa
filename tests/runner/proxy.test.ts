import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { nodeHealth } from '../../packages/aisbf-check/src/checks/verify/node-health/check.js';
import { tls as tlsCheck } from '../../packages/aisbf-check/src/checks/verify/tls/check.js';
import type { Cluster, ProxyServer } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { tlsRequest } from '../../packages/aisbf-check/src/engine/probes/tls.js';
import type { Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import type { HttpRequest, ProbeRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import { Secret } from '../../packages/aisbf-check/src/model/secret.js';
import { renderTerminal } from '../../packages/aisbf-check/src/report/terminal.js';
import { runChecks } from '../../packages/aisbf-check/src/run/run-checks.js';
import { clusterOf, outcomesOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { certificateFor } from '../support/certificates.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { type ForwardProxyOptions, ownAddress, startForwardProxy } from '../support/forward-proxy.js';
import { httpServer, rawServer } from './support/servers.js';

const LOGIN = 'me:proxy-password-canary';
const PLAIN = 'http://node-1.example.test';
const SAFE = 'https://node-1.example.test';

const TINYPROXY = { server: 'tinyproxy/1.11.1' };

const through = (server: ProxyServer, noProxy: readonly string[] = []): Pick<Cluster, 'proxy'> => ({
  proxy: { by: 'file', source: 'url', http: server, https: server, noProxy },
});

/** A node that echoes the request that reached it. */
const echo = () =>
  httpServer((request, response) => {
    const { host, authorization, connection } = request.headers;
    response.setHeader('content-type', 'application/json');
    response.end(JSON.stringify({ url: request.url, host, authorization, connection, names: Object.keys(request.headers) }));
  });

async function outcomeOf(cluster: Cluster, request: ProbeRequest): Promise<Outcome> {
  const outcome = (await outcomesOf(cluster, [request])).get(request.key);
  if (outcome === undefined) throw new Error('nothing was observed');
  return outcome;
}

const bodyOf = (outcome: Outcome): unknown =>
  outcome.kind === 'answered' && outcome.answer.kind === 'http' ? JSON.parse(outcome.answer.body) : outcome;

const health: HttpRequest = get(node('n1'), '/health?x=1');

describe('a declared proxy with plain HTTP', () => {
  it('receives each request, and the node gets its own address and our token', async () => {
    await using server = await echo();
    await using proxy = await startForwardProxy({ hosts: { 'node-1.example.test:80': server.port } });
    const body = bodyOf(await outcomeOf(clusterOf([PLAIN], through({ url: proxy.url })), health));
    expect(proxy.requests).toEqual([`GET ${PLAIN}/health?x=1`]);
    expect(body).toMatchObject({ url: '/health?x=1', host: 'node-1.example.test', authorization: expect.stringMatching(/^Bearer /) });
  });

  it('receives its own credentials, which no node sees', async () => {
    await using server = await echo();
    await using proxy = await startForwardProxy({ hosts: { 'node-1.example.test:80': server.port }, login: LOGIN });
    const cluster = clusterOf([PLAIN], through({ url: proxy.url, login: new Secret('PW', LOGIN) }));
    expect(bodyOf(await outcomeOf(cluster, health))).toMatchObject({ names: expect.not.arrayContaining(['proxy-authorization']) });
  });

  it('opens a tunnel if the node needs its own Host header', async () => {
    await using server = await echo();
    await using proxy = await startForwardProxy({ hosts: { 'node-1.example.test:80': server.port } });
    const nodes = [{ id: 'n1', url: PLAIN, host: 'ai.example' }];
    expect(bodyOf(await outcomeOf(clusterOf([], { nodes, ...through({ url: proxy.url }) }), health))).toMatchObject({ host: 'ai.example' });
    expect(proxy.requests).toEqual(['CONNECT node-1.example.test:80']);
  });

  it('sends each node what is meant for it', async () => {
    await using one = await echo();
    await using two = await echo();
    await using proxy = await startForwardProxy({ hosts: { 'node-1.example.test:80': one.port, 'node-2.example.test:80': two.port } });
    const cluster = clusterOf([PLAIN, 'http://node-2.example.test'], through({ url: proxy.url }));
    await outcomesOf(cluster, [get(node('n1'), '/a'), get(node('n2'), '/b')]);
    expect([one, two].map(({ requests }) => requests.map(({ url }) => url))).toEqual([['/a'], ['/b']]);
  });

  it('is not used for loopback', async () => {
    await using server = await echo();
    await using proxy = await startForwardProxy({ hosts: { [`127.0.0.1:${server.port}`]: server.port } });
    const outcome = await outcomeOf(clusterOf([server.url], through({ url: proxy.url })), health);
    expect(outcome.kind).toBe('answered');
    expect(proxy.requests).toEqual([]);
  });

  const own = ownAddress();
  it.skipIf(own === undefined)('is asked for an address that is not loopback, but not for an exception', async () => {
    // Nothing listens there. The test checks only where the request goes.
    const address = `http://${own}:9`;
    await using server = await echo();
    await using proxy = await startForwardProxy({ hosts: { [`${own}:9`]: server.port } });
    expect((await outcomeOf(clusterOf([address], through({ url: proxy.url })), health)).kind).toBe('answered');
    expect(proxy.requests.length).toBe(1);
    const exempt = await outcomeOf(clusterOf([address], through({ url: proxy.url }, [`${own}/32`])), health);
    expect(exempt).toMatchObject({ kind: 'unanswered', class: 'refused' });
    expect(proxy.requests.length).toBe(1);
  });
});

describe('a declared proxy with TLS', () => {
  const pems = certificateFor('node-1.example.test', 1);
  let folder: string;
  let ca: string;
  let server: ReturnType<typeof createServer>;
  let port: number;
  const seen: string[] = [];

  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-proxy-'));
    ca = join(folder, 'ca.pem');
    await writeFile(ca, pems.cert);
    server = createServer(pems, (request, response) => {
      seen.push(request.url ?? '');
      response.setHeader('content-type', 'application/json').end('{"status":"ok"}');
    }).listen(0, '127.0.0.1');
    await once(server, 'listening');
    const address = server.address();
    if (address === null || typeof address === 'string') throw new Error('no port');
    port = address.port;
  });
  afterAll(async () => {
    server.close();
    await rm(folder, { recursive: true });
  });

  const proxied = (more: Partial<ForwardProxyOptions> = {}) => startForwardProxy({ hosts: { 'node-1.example.test:443': port }, ...more });
  const safe = (proxy: ProxyServer, tls: { ca?: string; serverName?: string } = { ca }): Cluster =>
    clusterOf([], { nodes: [{ id: 'n1', url: SAFE, tls }], ...through(proxy) });

  it('opens a tunnel, and the client verifies the certificate', async () => {
    await using proxy = await proxied();
    expect(bodyOf(await outcomeOf(safe({ url: proxy.url }), get(node('n1'), '/secret-path')))).toEqual({ status: 'ok' });
    expect(proxy.requests).toEqual(['CONNECT node-1.example.test:443']);
    expect(seen).toEqual(['/secret-path']);
  });

  it.each([{ tls: {} }, { tls: { serverName: 'other.example.test' } }])('lets no wrong certificate pass: %j', async ({ tls }) => {
    await using proxy = await proxied();
    const trusted = 'serverName' in tls ? { ca, ...tls } : tls;
    expect(await outcomeOf(safe({ url: proxy.url }, trusted), health)).toMatchObject({ kind: 'unanswered', class: 'tls' });
  });

  it('carries the handshakes of the tls check', async () => {
    await using proxy = await proxied();
    const outcome = await outcomeOf(safe({ url: proxy.url }), tlsRequest(node('n1')));
    expect(outcome).toMatchObject({ kind: 'answered', answer: { kind: 'tls', serverName: 'node-1.example.test' } });
    expect(proxy.requests).toEqual(['CONNECT node-1.example.test:443']);
  });

  it("may itself use TLS, and a bad certificate is reported as the proxy's", async () => {
    await using proxy = await proxied({ tls: certificateFor('127.0.0.1', 1) });
    const outcome = await outcomeOf(safe({ url: proxy.url }), health);
    expect(outcome).toMatchObject({ class: 'proxy', proxy: { trouble: 'unreachable' }, message: expect.stringContaining('SIGNED') });
  });

  it.each([
    { name: 'refuses the node', more: { refuses: 403 }, trouble: 'denied', says: 'it denies access (CONNECT: HTTP 403)' },
    { name: 'does not reach it', more: { refuses: 502 }, trouble: 'target-unreachable', says: 'it could not reach it (CONNECT: HTTP 502)' },
    { name: 'demands credentials', more: { login: LOGIN }, trouble: 'credentials', says: 'it demands credentials (CONNECT: HTTP 407)' },
    { name: 'fails', more: { refuses: 500 }, trouble: 'failed', says: 'its response is unexpected (CONNECT: HTTP 500)' },
    {
      name: 'is Tinyproxy, and does not reach it',
      more: { refuses: 500, errorHeaders: TINYPROXY },
      trouble: 'target-unreachable',
      says: 'it could not reach it (CONNECT: HTTP 500)',
    },
  ])('which $name is at fault, requests and handshakes alike', async ({ more, trouble, says }) => {
    await using proxy = await proxied(more);
    const expected = {
      kind: 'unanswered',
      class: 'proxy',
      message: expect.stringContaining(`Failed to reach ${SAFE} through the proxy ${proxy.url}: ${says}. Please `),
      proxy: { url: proxy.url, trouble },
    };
    expect(await outcomeOf(safe({ url: proxy.url }), health)).toMatchObject(expected);
    expect(await outcomeOf(safe({ url: proxy.url }), tlsRequest(node('n1')))).toMatchObject(expected);
  });

  it('is at fault if it is unreachable', async () => {
    const expected = {
      class: 'proxy',
      proxy: { url: CLOSED_URL, trouble: 'unreachable' },
      message: expect.stringContaining('ECONNREFUSED'),
    };
    expect(await outcomeOf(safe({ url: CLOSED_URL }), health)).toMatchObject(expected);
    expect(await outcomeOf(safe({ url: CLOSED_URL }), tlsRequest(node('n1')))).toMatchObject(expected);
  });

  it('is at fault if it closes the connection or does not speak HTTP', async () => {
    await using silent = await rawServer((socket) => socket.destroy());
    await using garbled = await rawServer((socket) => socket.end('hello\r\n'));
    for (const { url } of [silent, garbled])
      expect(await outcomeOf(safe({ url }), health)).toMatchObject({ class: 'proxy', proxy: { trouble: 'failed' } });
  });

  it('hides the certificate if it blocks the handshake, and the check says why', async () => {
    await using proxy = await proxied({ refuses: 403 });
    const { view, document } = await runChecks({ cluster: safe({ url: proxy.url }), checks: [tlsCheck] });
    expect(view.cases.map(({ result }) => [result.status, result.code])).toEqual([['unknown', 'proxy-failed']]);
    expect(document.findings.map(({ id, fix }) => [id, fix])).toEqual([['proxy-fails', 'harness']]);
  });
});

describe("a proxy's own response to a forwarded request", () => {
  const says = async (more: Partial<ForwardProxyOptions>, login?: string): Promise<Outcome> => {
    await using server = await echo();
    await using proxy = await startForwardProxy({ hosts: { 'node-1.example.test:80': server.port }, ...more });
    const own = login === undefined ? { url: proxy.url } : { url: proxy.url, login: new Secret('PW', login) };
    return await outcomeOf(clusterOf([PLAIN], through(own)), health);
  };

  it("is never mistaken for the node's", async () => {
    expect(await says({ login: LOGIN })).toMatchObject({ class: 'proxy', proxy: { trouble: 'credentials' } });
    const wrong = await says({ login: LOGIN }, 'me:another-password-canary');
    expect(wrong).toMatchObject({ class: 'proxy', message: expect.stringContaining('it rejects the credentials (HTTP 407)') });
    expect(JSON.stringify(wrong)).not.toContain('canary');
    const squid = { 'x-squid-error': 'ERR_CONNECT_FAIL 111' };
    expect(await says({ hosts: {}, errorHeaders: squid })).toMatchObject({ class: 'proxy', proxy: { trouble: 'target-unreachable' } });
    const rfc = { 'proxy-status': 'corp; error=http_request_denied' };
    expect(await says({ refuses: 403, errorHeaders: rfc })).toMatchObject({ class: 'proxy', proxy: { trouble: 'denied' } });
  });

  it.each([
    [401, TINYPROXY, { class: 'proxy', proxy: { trouble: 'credentials' } }],
    [403, TINYPROXY, { class: 'proxy', proxy: { trouble: 'denied' } }],
    [500, TINYPROXY, { class: 'proxy', proxy: { trouble: 'target-unreachable' } }],
    [413, { 'x-squid-error': 'ERR_TOO_BIG 0' }, { class: 'proxy', proxy: { trouble: 'denied' } }],
    [502, { 'x-squid-error': 'ERR_ZERO_SIZE_OBJECT 0' }, { class: 'closed' }],
    [504, { 'x-squid-error': 'ERR_READ_TIMEOUT 0' }, { class: 'headers-timeout' }],
  ])('is no response of the node with status %i and %j', async (refuses, errorHeaders, outcome) => {
    expect(await says({ refuses, errorHeaders })).toMatchObject({ kind: 'unanswered', ...outcome });
  });

  it.each([401, 500])("is not assumed for a node's own %i that Tinyproxy relays", async (status) => {
    const relayed = { server: 'uvicorn', via: '1.1 gate (tinyproxy/1.11.1)' };
    expect(await says({ refuses: status, errorHeaders: relayed })).toMatchObject({ kind: 'answered', answer: { status } });
  });

  it("counts as the node's if nothing identifies the proxy", async () => {
    expect(await says({ refuses: 502 })).toMatchObject({ kind: 'answered', answer: { status: 502 } });
  });

  it('is not assumed if the node sends the same without a proxy', async () => {
    await using server = await httpServer((_request, response) => response.writeHead(407, { 'x-squid-error': 'ERR_DNS_FAIL 0' }).end('{}'));
    expect(await outcomeOf(clusterOf([server.url]), health)).toMatchObject({ kind: 'answered', answer: { status: 407 } });
  });
});

describe('the diagnosis', () => {
  it('blames the proxy and no node, and names it in document and report', async () => {
    const cluster = clusterOf([PLAIN, 'http://node-2.example.test'], through({ url: CLOSED_URL, login: new Secret('PW', LOGIN) }));
    const { document, view } = await runChecks({ cluster, checks: [nodeHealth] });
    expect(document.findings.map(({ id, fix, culprits, title }) => ({ id, fix, culprits, title }))).toEqual([
      {
        id: 'proxy-fails',
        fix: 'harness',
        culprits: [{ factor: 'setting', level: 'proxy' }],
        title: `Probes cannot connect to the proxy ${CLOSED_URL}`,
      },
    ]);
    expect(document.exitCode).toBe(1);
    expect(document.proxy).toEqual({ declaredBy: 'cluster file', source: 'url', places: { n1: CLOSED_URL, n2: CLOSED_URL } });
    const report = renderTerminal(view, document, { color: false, all: true });
    expect(report.split('\n')[0]).toBe(`proxy  ${CLOSED_URL} (cluster file) for n1, n2`);
    expect(report).toContain(`--proxy ${CLOSED_URL} --proxy-user USER:PASSWORD`);
    expect(report + JSON.stringify(document)).not.toContain('canary');
  });

  it('blames the real cause if the proxy passes everything, and says what the proxy hides', async () => {
    await using server = await httpServer((_request, response) => {
      response.setHeader('content-type', 'application/json').end(JSON.stringify({ message: 'AI Proxy Server is running', status: 'ok' }));
    });
    await using proxy = await startForwardProxy({ hosts: { 'node-1.example.test:80': server.port } });
    const { document, view } = await runChecks({ cluster: clusterOf([PLAIN], through({ url: proxy.url })), checks: [nodeHealth] });
    expect(document.findings.map(({ id }) => id)).not.toContain('proxy-fails');
    expect(document.proxy?.places).toEqual({ n1: proxy.url });
    expect(proxy.requests.length).toBe(server.requests.length);
    const connections = view.cases.find(({ test }) => test.part === 'connections');
    expect(connections?.result.status).not.toBe('pass');
  });

  it('says nothing of a proxy where none is declared', async () => {
    await using server = await echo();
    const { document, view } = await runChecks({ cluster: clusterOf([server.url]), checks: [nodeHealth] });
    expect(document.proxy).toBeUndefined();
    expect(renderTerminal(view, document, { color: false })).not.toMatch(/^proxy {2}/m);
  });
});
