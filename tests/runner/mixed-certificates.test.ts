import { once } from 'node:events';
import { request } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { createServer, type Socket } from 'node:net';
import { join } from 'node:path';
import { startFakeAisbf } from 'fake-aisbf';
import { portOf } from 'fake-aisbf/net';
import { afterAll, expect, onTestFinished, test } from 'vitest';
import { named } from '../../packages/aisbf-check/testing/stored/diagnosed.js';
import { runUntilNotBusy } from '../diagnosis/clusters/diagnose-lab.js';
import { aProject } from '../integrations/vitest/project.js';
import { certificateFor, type Pems } from '../support/certificates.js';

const GOOD = certificateFor('127.0.0.1', 1);
const DEFECTS = {
  expired: { pems: certificateFor('127.0.0.1', 31), code: 'CERT_HAS_EXPIRED' },
  'wrong-name': { pems: certificateFor('other.example.test', 1), code: 'ERR_TLS_CERT_ALTNAME_INVALID' },
  untrusted: { pems: certificateFor('127.0.0.1', 2), code: 'DEPTH_ZERO_SELF_SIGNED_CERT' },
};
const TRUSTED = [GOOD, DEFECTS.expired.pems, DEFECTS['wrong-name'].pems].map(({ cert }) => cert).join('\n');

const node = await startFakeAisbf();
afterAll(() => node.stop());

type Instance = (socket: Socket) => void;

/** Ends TLS in front of the node. It closes each connection, so that the run meets every instance. */
function instanceWith(pems: Pems): Instance {
  const server = createHttpsServer(pems, (incoming, outgoing) => {
    const forwarded = request(`${node.url}${incoming.url}`, { method: incoming.method, headers: incoming.headers }, (response) =>
      response.pipe(outgoing.writeHead(response.statusCode ?? 502, { ...response.headers, connection: 'close' })),
    );
    incoming.pipe(forwarded.on('error', () => outgoing.destroy()));
  });
  return (socket) => server.emit('connection', socket);
}

/** Returns an address whose connections go to these instances in turn. */
async function addressOf(instances: readonly Instance[]): Promise<string> {
  let count = 0;
  const server = createServer((socket) => instances[count++ % instances.length]?.(socket)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `https://127.0.0.1:${portOf(server.address())}`;
}

const healthy = () => addressOf([instanceWith(GOOD)]);

async function findingsAt(place: 'node' | 'balancer', address: string) {
  const at = (url: string) => ({ url, tls: { ca: 'ca.pem' } });
  const cluster = {
    nodes: [
      { id: 'eu-1', ...at(place === 'node' ? address : await healthy()) },
      { id: 'eu-2', ...at(await healthy()) },
    ],
    entry: at(place === 'balancer' ? address : await healthy()),
    identities: [{ id: 'ops', kind: 'global', token: `\${OPS}` }],
    specs: [{ name: 'the bot replies', as: 'ops', chat: { model: 'rotation/chat', prompt: 'Hi' } }],
  };
  const { folder } = await aProject({ 'ca.pem': TRUSTED, 'c.yaml': JSON.stringify(cluster) });
  const options = { env: { OPS: node.globalToken }, allow: ['spends'], quick: true } as const;
  const { document } = await runUntilNotBusy({ ...options, cluster: join(folder, 'c.yaml') });
  return document.findings.filter(({ id }) => id !== 'coverage-too-small');
}

test.for([
  ['node', 'expired'],
  ['node', 'wrong-name'],
  ['node', 'untrusted'],
  ['balancer', 'expired'],
  ['balancer', 'wrong-name'],
  ['balancer', 'untrusted'],
] as const)('a %s with one good instance and two that are %s', async ([place, defect]) => {
  const { pems, code } = DEFECTS[defect];
  const findings = await findingsAt(place, await addressOf([pems, pems, GOOD].map(instanceWith)));
  expect(named(findings)).toEqual([`certificate-${defect}: ${place === 'node' ? 'node eu-1' : 'entry balancer'}`]);
  expect(findings[0]).toMatchObject({
    title: expect.stringMatching(/^Some connections to /),
    firstCheck: expect.stringMatching(/^The instances behind the address of .* may differ/),
    evidence: { facts: expect.arrayContaining([expect.stringContaining(code)]) },
  });
});

test('a certificate that is always bad is not said to differ', async () => {
  const findings = await findingsAt('node', await addressOf([instanceWith(DEFECTS.expired.pems)]));
  expect(findings).toMatchObject([{ title: expect.stringMatching(/^The certificate of eu-1 expired on /) }]);
});

test('a plain port behind https:// is still named', async () => {
  const findings = await findingsAt('node', node.url.replace('http:', 'https:'));
  expect(findings).toMatchObject([{ title: 'eu-1 does not use TLS at its declared address' }]);
});

test('a node that comes and goes within the handshake has no bad certificate', async () => {
  const hangUp: Instance = (socket) => socket.destroy();
  const findings = await findingsAt('node', await addressOf([hangUp, instanceWith(GOOD)]));
  expect(named(findings)).toEqual([expect.stringMatching(/^node-.*: node eu-1$/)]);
  expect(JSON.stringify(findings)).not.toContain('may differ');
});
