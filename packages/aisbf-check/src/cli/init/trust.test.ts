import { expect, test } from 'vitest';
import type { Certificate } from '../../model/observation.js';
import { findTrust, type Handshake } from './trust.js';

const certificate = (subject: string, altNames: readonly string[]): Certificate => ({
  subject,
  issuer: 'CN=authority',
  altNames,
  validFrom: '',
  validTo: '',
  fingerprint: subject,
});

/** A server at 10.0.0.1 with a certificate for `n1.example`, signed by the authority in `ca.pem`. */
const signedForAnotherName: Handshake = async ({ ca }) => ({
  kind: 'tls',
  protocol: 'TLSv1.3',
  serverName: '10.0.0.1',
  chain: [certificate('CN=n1', ['DNS:n1.example']), certificate('CN=authority', [])],
  wrongName: 'the IP address is not in the list of the certificate',
  ...(ca === 'ca.pem' ? {} : { untrusted: 'SELF_SIGNED_CERT_IN_CHAIN' }),
});

test('the name in a certificate of an authority is proposed, but not accepted', async () => {
  expect(await findTrust(signedForAnotherName, ['other.pem', 'ca.pem'])).toEqual({
    tls: { ca: 'ca.pem' },
    problem: expect.stringMatching(/is for n1\.example, not for 10\.0\.0\.1.*serverName: n1\.example/),
  });
});

test('an unknown authority is named', async () => {
  expect(await findTrust(signedForAnotherName, ['other.pem'])).toEqual({ problem: expect.stringMatching(/CN=authority.*--ca FILE/) });
});

test('a server that is down gets the file only if there is no choice', async () => {
  const down: Handshake = async () => undefined;
  expect(await findTrust(down, ['ca.pem'])).toEqual({ tls: { ca: 'ca.pem' } });
  expect(await findTrust(down, ['a.pem', 'b.pem'])).toEqual({});
});
