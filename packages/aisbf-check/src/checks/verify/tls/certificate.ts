import { fail, pass, unknown } from '../../../engine/results.js';
import type { Certificate, TlsResponse } from '../../../model/observation.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import type { CertificateDefect, TlsKind } from './kind.js';

const DAY_MS = 86_400_000;

/** Returns the whole days until a certificate expires. The number is negative if it has expired. */
export const daysLeft = ({ validTo }: Certificate, nowMs: number): number => Math.floor((Date.parse(validTo) - nowMs) / DAY_MS);

const hasExpired = ({ validTo }: Certificate, nowMs: number): boolean => Date.parse(validTo) < nowMs;

const dateOf = (iso: string): string => iso.slice(0, 'YYYY-MM-DD'.length);

interface Defect {
  readonly code: CertificateDefect;
  readonly reason: string;
  /** The certificate of the chain that has the defect. */
  readonly certificate: Certificate;
  /** OpenSSL's error code for an untrusted certificate. */
  readonly problem?: string;
}

/** Expired certificates are ignored: a chain that is still trusted does not need them. */
function nextToExpire(chain: readonly Certificate[], nowMs: number): Certificate | undefined {
  return chain.filter((one) => !hasExpired(one, nowMs)).toSorted((a, b) => Date.parse(a.validTo) - Date.parse(b.validTo))[0];
}

const describeCertificate = (certificate: Certificate, leaf: Certificate): string =>
  certificate === leaf ? 'its certificate' : `an issuing certificate (${certificate.subject})`;

/** Returns the expired certificate, if any. An issuing certificate counts only if OpenSSL's error code (`untrusted`) reports an expiry. */
function findExpired({ chain, untrusted }: TlsResponse, leaf: Certificate, nowMs: number): Certificate | undefined {
  if (untrusted === 'CERT_HAS_EXPIRED') return chain.find((certificate) => hasExpired(certificate, nowMs)) ?? leaf;
  return hasExpired(leaf, nowMs) ? leaf : undefined;
}

const daysText = (days: number): string => `${days} ${days === 1 ? 'day' : 'days'}`;

/** Returns the defects of a certificate chain, worst first. Every defect except `certificate-expires-soon` makes clients refuse to connect. */
function defectsOf(serverLabel: string, leaf: Certificate, response: TlsResponse, nowMs: number, minDays: number): readonly Defect[] {
  const { chain, untrusted, wrongName, serverName } = response;
  const defects: Defect[] = [];
  const expired = findExpired(response, leaf, nowMs);
  if (expired !== undefined)
    defects.push({
      code: 'certificate-expired',
      reason: `${serverLabel}: ${describeCertificate(expired, leaf)} expired on ${dateOf(expired.validTo)}`,
      certificate: expired,
    });
  if (wrongName !== undefined)
    defects.push({
      code: 'certificate-wrong-name',
      reason: `${serverLabel} presents a certificate for ${leaf.altNames.join(', ') || leaf.subject}, not for ${serverName}`,
      certificate: leaf,
    });
  if (untrusted !== undefined && untrusted !== 'CERT_HAS_EXPIRED')
    defects.push({
      code: 'certificate-untrusted',
      reason: `${serverLabel} presents a certificate that is not trusted (${untrusted}), issued by ${leaf.issuer}`,
      certificate: leaf,
      problem: untrusted,
    });
  const next = nextToExpire(chain, nowMs);
  if (next !== undefined && daysLeft(next, nowMs) < minDays)
    defects.push({
      code: 'certificate-expires-soon',
      reason: `${serverLabel}: ${describeCertificate(next, leaf)} expires on ${dateOf(next.validTo)}, in ${daysText(daysLeft(next, nowMs))}; the minimum is ${minDays}`,
      certificate: next,
    });
  return defects;
}

const dataOf = (certificate: Certificate, nowMs: number) => ({
  subject: certificate.subject,
  issuer: certificate.issuer,
  validTo: certificate.validTo,
  fingerprint: certificate.fingerprint,
  daysLeft: daysLeft(certificate, nowMs),
});

/** Judges whether a server's certificate is trusted, matches its name, and is valid at `nowMs` and for at least `minDays` more days. */
export function judgeCertificate(
  serverLabel: string,
  response: TlsResponse,
  nowMs: number,
  minDays: number,
  evidence: readonly string[],
): TestResult<TlsKind> {
  const [leaf] = response.chain;
  if (leaf === undefined || response.chain.some(({ validTo }) => Number.isNaN(Date.parse(validTo))))
    return unknown('inconclusive', `${serverLabel} presents no readable certificate`, evidence, { because: 'no-certificate' });
  const defects = defectsOf(serverLabel, leaf, response, nowMs, minDays);
  const [first] = defects;
  const { protocol } = response;
  if (first === undefined) {
    const next = nextToExpire(response.chain, nowMs) ?? leaf;
    const reason = `${serverLabel} has a trusted certificate for ${response.serverName} that is valid for another ${daysText(daysLeft(next, nowMs))}`;
    return pass(reason, evidence, { ...dataOf(next, nowMs), protocol, ...(response.asksForCertificate && { asksForCertificate: true }) });
  }
  const { code, reason, certificate, problem } = first;
  return fail(code, reason, evidence, {
    ...dataOf(certificate, nowMs),
    protocol,
    minDays,
    also: defects.slice(1).map((defect) => defect.code),
    ...omitUndefined({ problem }),
  });
}
