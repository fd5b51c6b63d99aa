import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createSecureServer } from 'node:http2';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { TLSSocket } from 'node:tls';
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from 'vitest';
import type { Tls } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { tlsRequest } from '../../packages/aisbf-check/src/engine/probes/tls.js';
import type { Outcome } from '../../packages/aisbf-check/src/model/observation.js';
import type { ProbeRequest } from '../../packages/aisbf-check/src/model/probe-request.js';
import { clusterOf, outcomesOf } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { get, node } from '../../packages/aisbf-check/testing/runner/requests.js';
import { certificateFor } from '../support/certificates.js';

const NAME = 'node-1.example.test';
const request = get(node('n1'), '/health');

/** Starts a server that records its requests. Its self-signed certificate was issued so many days ago and is valid for 30. */
async function tlsServer(
  folder: string,
  age: number,
  { clientCa, ...more }: { requestCert?: boolean; rejectUnauthorized?: boolean; clientCa?: string } = {},
) {
  const { cert, key } = certificateFor(NAME, age);
  const ca = join(folder, `${age}.pem`);
  await writeFile(ca, cert);
  const seen: string[] = [];
  const shown: string[] = [];
  const trusted = clientCa === undefined ? {} : { ca: clientCa };
  const server = createServer({ cert, key, ...more, ...trusted }, (request, response) => {
    seen.push(request.url ?? '');
    if (request.socket instanceof TLSSocket && clientCa !== undefined) shown.push(String(request.socket.getPeerCertificate().subject.CN));
    response.setHeader('content-type', 'application/json').end('{"status":"ok"}');
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return { server, ca, seen, shown, url: `https://127.0.0.1:${address.port}` };
}

async function send(url: string, tls: Tls, probe: ProbeRequest = request): Promise<Outcome> {
  const cluster = clusterOf([]);
  const outcomes = await outcomesOf({ ...cluster, nodes: [{ id: 'n1', url, tls }] }, [probe]);
  const outcome = outcomes.get(probe.key);
  if (!outcome) throw new Error('nothing was observed');
  return outcome;
}

describe('TLS is verified', () => {
  let folder: string;
  let good: Awaited<ReturnType<typeof tlsServer>>;
  let expired: Awaited<ReturnType<typeof tlsServer>>;
  beforeAll(async () => {
    folder = await mkdtemp(join(tmpdir(), 'aisbf-check-tls-'));
    good = await tlsServer(folder, 1);
    expired = await tlsServer(folder, 31);
  });
  afterAll(async () => {
    good.server.close();
    expired.server.close();
    await rm(folder, { recursive: true });
  });

  it('a private CA and the declared name are enough', async () => {
    expect(await send(good.url, { ca: good.ca, serverName: NAME })).toMatchObject({ kind: 'answered', answer: { status: 200 } });
    expect(good.seen).toEqual(['/health']);
  });

  it.each([
    ['an authority nobody declared', () => ({ serverName: NAME })],
    ['another name than the certificate has', () => ({ ca: good.ca, serverName: 'node-2.example.test' })],
    ['the address instead of the name', () => ({ ca: good.ca })],
  ])('%s is a TLS error, and nothing is sent', async (_what, tls) => {
    const before = good.seen.length;
    expect(await send(good.url, tls())).toMatchObject({ kind: 'unanswered', class: 'tls' });
    expect(good.seen).toHaveLength(before);
  });

  it('a server that prefers HTTP/2 gets HTTP/1.1, because a run counts and times its connections', async () => {
    const pems = certificateFor('127.0.0.1', 1);
    const ca = join(folder, 'http2.pem');
    await writeFile(ca, pems.cert);
    const server = createSecureServer({ ...pems, allowHTTP1: true }, ({ httpVersion }, response) =>
      response.writeHead(httpVersion === '1.1' ? 200 : 505).end(),
    );
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const { port } = Object(server.address());
    expect(await send(`https://127.0.0.1:${port}`, { ca })).toMatchObject({ kind: 'answered', answer: { status: 200 } });
  });

  it('an IP address as the declared name must be in the certificate', async () => {
    const pems = certificateFor('127.0.0.1', 1);
    const ca = join(folder, 'address.pem');
    await writeFile(ca, pems.cert);
    const server = createServer(pems, (_, response) => response.end());
    await once(server.listen(0, '127.0.0.1'), 'listening');
    onTestFinished(() => void server.close());
    const { port } = Object(server.address());
    expect(await send(`https://localhost:${port}`, { ca, serverName: '127.0.0.1' })).toMatchObject({ answer: { status: 200 } });
    expect(await send(`https://127.0.0.1:${port}`, { ca, serverName: '127.0.0.2' })).toMatchObject({ class: 'tls' });
  });

  it('an expired certificate is a TLS error', async () => {
    expect(await send(expired.url, { ca: expired.ca, serverName: NAME })).toMatchObject({ kind: 'unanswered', class: 'tls' });
    expect(expired.seen).toEqual([]);
  });

  it('a server that requires a client certificate responds only if it gets one', async () => {
    const pems = certificateFor('checker', 0);
    const [cert, key] = [join(folder, 'client.pem'), join(folder, 'client.key')];
    await writeFile(cert, pems.cert);
    await writeFile(key, pems.key);
    const demanding = await tlsServer(folder, 2, { requestCert: true, rejectUnauthorized: true, clientCa: pems.cert });
    try {
      const tls = { ca: demanding.ca, serverName: NAME };
      expect(await send(demanding.url, { ...tls, cert, key })).toMatchObject({ kind: 'answered', answer: { status: 200 } });
      expect(demanding.shown).toEqual(['checker']);
      expect(await send(demanding.url, tls)).toMatchObject({ kind: 'unanswered', class: expect.stringMatching(/^(tls|reset|closed)$/) });
      expect(demanding.seen).toEqual(['/health']);
      const handshake = tlsRequest(node('n1'));
      expect(await send(demanding.url, tls, handshake)).toHaveProperty('answer.asksForCertificate', true);
      expect(await send(good.url, { ...tls, ca: good.ca }, handshake)).not.toHaveProperty('answer.asksForCertificate');
    } finally {
      demanding.server.close();
    }
  });
});
