import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { createServer } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { tls as check } from '../../packages/aisbf-check/src/checks/verify/tls/check.js';
import type { Limits, Tls } from '../../packages/aisbf-check/src/cluster-file/cluster.js';
import { readRecord } from '../../packages/aisbf-check/src/record/reader.js';
import { clusterOf, LIMITS } from '../../packages/aisbf-check/testing/runner/clusters.js';
import { runUntilNotBusy } from '../diagnosis/clusters/diagnose-lab.js';
import { certificateFor } from '../support/certificates.js';
import { CLOSED_URL } from '../support/closed-url.js';
import { rawServer } from './support/servers.js';

const NAME = 'node-1.example.test';

/** Starts a server that counts its requests. Its certificate was issued so many days ago and is valid for 30. */
async function httpsServer(folder: string, name: string, age: number, maxVersion: 'TLSv1.2' | 'TLSv1.3' = 'TLSv1.3') {
  const pems = certificateFor(name, age);
  const ca = join(folder, `${name}-${age}.pem`);
  await writeFile(ca, pems.cert);
  let requests = 0;
  const server = createServer({ ...pems, maxVersion }, (_request, response) => {
    requests++;
    response.end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  if (address === null || typeof address === 'string') throw new Error('no port');
  return {
    ca,
    url: `https://127.0.0.1:${address.port}`,
    requests: () => requests,
    close: () => server.close(),
  };
}

let folder: string;
let good: Awaited<ReturnType<typeof httpsServer>>;
let expired: Awaited<ReturnType<typeof httpsServer>>;
let older: Awaited<ReturnType<typeof httpsServer>>;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'aisbf-check-handshake-'));
  good = await httpsServer(folder, NAME, 1);
  expired = await httpsServer(folder, NAME, 31);
  older = await httpsServer(folder, '127.0.0.1', 1, 'TLSv1.2');
});
afterAll(async () => {
  for (const server of [good, expired, older]) server.close();
  await rm(folder, { recursive: true });
});

async function judge(places: readonly { url: string; tls?: Tls }[], limits: Partial<Limits> = {}) {
  const nodes = places.map((place, index) => ({ id: `n${index + 1}`, ...place }));
  const cluster = clusterOf([], { nodes, limits: { ...LIMITS, ...limits } });
  const record = join(folder, 'run.ndjson');
  const { view, document } = await runUntilNotBusy({ cluster, checks: [check], record });
  const read = await readRecord(record);
  expect(read.observations).toEqual(view.record.observations);
  return { findings: document.findings, verdict: (id: string) => view.cases.find((judged) => judged.id === `tls/${id}`)?.result };
}

const resultOf = async (url: string, tls: Tls, limits: Partial<Limits> = {}) => (await judge([{ url, tls }], limits)).verdict('n1/-/-/-/-');

test('a trusted certificate for the declared name with 28 days left passes, and no request is sent', async () => {
  const result = await resultOf(good.url, { ca: good.ca, serverName: NAME });
  expect(result).toMatchObject({ status: 'pass', data: { daysLeft: 28, protocol: 'TLSv1.3', subject: `CN=${NAME}` } });
  expect(good.requests()).toBe(0);
});

test.each([
  ['authority nobody declared', () => ({ serverName: NAME }), 'certificate-untrusted', { problem: 'DEPTH_ZERO_SELF_SIGNED_CERT' }],
  [
    'other name than the certificate has',
    () => ({ ca: good.ca, serverName: 'node-2.example.test' }),
    'certificate-wrong-name',
    { also: [] },
  ],
  ['address instead of the name', () => ({ ca: good.ca }), 'certificate-wrong-name', { also: [] }],
  ['address, and an authority nobody declared', () => ({}), 'certificate-wrong-name', { also: ['certificate-untrusted'] }],
])('an %s is named', async (_what, tls, code, data) => {
  expect(await resultOf(good.url, tls())).toMatchObject({ status: 'fail', code, data });
});

test('a certificate that expired yesterday is critical, and is reported with its issuer and expiry', async () => {
  const { findings, verdict } = await judge([{ url: expired.url, tls: { ca: expired.ca, serverName: NAME } }]);
  expect(verdict('n1/-/-/-/-')).toMatchObject({ status: 'fail', code: 'certificate-expired', data: { daysLeft: -2, also: [] } });
  expect(findings).toMatchObject([{ id: 'certificate-expired', severity: 'critical', culprits: [{ factor: 'node', level: 'n1' }] }]);
});

test('a certificate that expires within the minimum days is a warning', async () => {
  const { findings, verdict } = await judge([{ url: good.url, tls: { ca: good.ca, serverName: NAME } }], { minCertificateDays: 29 });
  expect(verdict('n1/-/-/-/-')).toMatchObject({ status: 'fail', code: 'certificate-expires-soon', data: { daysLeft: 28, minDays: 29 } });
  expect(findings).toMatchObject([{ id: 'certificate-expires-soon', severity: 'warning' }]);
});

test('a node that offers an older version than the others is named', async () => {
  const same = { url: good.url, tls: { ca: good.ca, serverName: NAME } };
  const { findings, verdict } = await judge([same, same, { url: older.url, tls: { ca: older.ca } }]);
  expect(verdict('n3/-/-/-/-')).toMatchObject({ status: 'pass' });
  expect(verdict('n3/-/-/-/offer')).toMatchObject({ status: 'fail', code: 'tls-differs', data: { value: 'TLSv1.2' } });
  expect(findings.map(({ id }) => id)).toEqual(['tls-differs']);
});

test('a server without TLS and a closed port are both reported', async () => {
  await using plain = await rawServer((socket) => socket.end('HTTP/1.1 400 Bad Request\r\n\r\n'));
  expect(await resultOf(plain.url.replace('http', 'https'), {})).toMatchObject({
    status: 'fail',
    code: 'no-answer',
    data: { class: 'tls' },
  });
  const closed = CLOSED_URL.replace('http', 'https');
  expect(await resultOf(closed, {})).toMatchObject({ status: 'fail', code: 'no-answer', data: { class: 'refused' } });
});

test('a handshake that never ends is a time-out', async () => {
  await using silent = await rawServer(() => undefined);
  const result = await resultOf(silent.url.replace('http', 'https'), {}, { connectTimeoutMs: 200 });
  expect(result).toMatchObject({ status: 'fail', code: 'no-answer', data: { class: 'connect-timeout' } });
});

test("an unreadable CA file is a local failure and not the target's", async () => {
  const result = await resultOf(good.url, { ca: join(folder, 'is-not-there.pem') });
  expect(result).toMatchObject({ status: 'unknown', code: 'observer-failed' });
});
