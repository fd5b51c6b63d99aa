import type { DetailedPeerCertificate, PeerCertificate } from 'node:tls';
import type { Certificate } from '../../../model/observation.js';

/** No authority issues longer chains. */
const MAX_CHAIN_LENGTH = 10;

type Name = PeerCertificate['subject'];

/** Formats a name as `CN=ai.example, O=Example`. It is empty if the certificate has only alternative names. */
function nameOf(name: Name | undefined): string {
  const parts = Object.entries(name ?? {}).map(([key, value]) => `${key}=${Array.isArray(value) ? value.join('+') : String(value)}`);
  return parts.length === 0 ? '(no name)' : parts.join(', ');
}

/** Converts a date in OpenSSL's format, such as `Nov 26 09:31:20 2026 GMT`. */
const isoOf = (date: string): string => {
  const ms = Date.parse(date);
  return Number.isNaN(ms) ? date : new Date(ms).toISOString();
};

const certificateOf = (certificate: PeerCertificate): Certificate => ({
  subject: nameOf(certificate.subject),
  issuer: nameOf(certificate.issuer),
  altNames: certificate.subjectaltname?.split(', ') ?? [],
  validFrom: isoOf(certificate.valid_from),
  validTo: isoOf(certificate.valid_to),
  fingerprint: certificate.fingerprint256.replaceAll(':', '').toLowerCase(),
});

/** Returns the chain from a server's certificate up to the self-signed root. */
export function certificatesOf(leaf: DetailedPeerCertificate): readonly Certificate[] {
  const chain: Certificate[] = [];
  let next: DetailedPeerCertificate | undefined = leaf;
  // Node returns an empty object if the server sent no certificate, and makes the root its own issuer.
  while (next?.fingerprint256 !== undefined && chain.length < MAX_CHAIN_LENGTH) {
    chain.push(certificateOf(next));
    next = next.issuerCertificate === next ? undefined : next.issuerCertificate;
  }
  return chain;
}
