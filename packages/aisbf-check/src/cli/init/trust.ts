import { isIP } from 'node:net';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { Certificate, TlsResponse } from '../../model/observation.js';
import { TlsProbe } from '../../runner/transports/http/tls-probe.js';
import type { TlsAnswer } from './answers.js';

export interface Trust {
  /** The TLS settings for the cluster file. Undefined if the address needs none, or if none would help. */
  readonly tls?: TlsAnswer;
  readonly problem?: string;
}

/** Makes a TLS handshake with these settings, and returns the server's certificates. Returns undefined if no handshake took place. */
export type Handshake = (tls: TlsAnswer) => Promise<TlsResponse | undefined>;

/** Nothing is sent over the connection. */
export async function handshakeWith(cluster: Cluster, signal: AbortSignal): Promise<TlsResponse | undefined> {
  const to = { kind: 'node', id: cluster.nodes[0]?.id ?? '' } as const;
  const outcome = await new TlsProbe(cluster).send({ kind: 'tls', key: 'certificate', effect: 'read', factors: {}, to }, signal);
  return outcome.kind === 'answered' && outcome.answer.kind === 'tls' ? outcome.answer : undefined;
}

const isSelfSigned = ({ subject, issuer }: Certificate): boolean => subject === issuer;

/** Returns a name that the certificate is valid for. It may begin with a wildcard. */
function validName({ altNames, subject }: Certificate): string | undefined {
  const names = altNames.map((name) => /^(?:DNS|IP Address):(.+)$/.exec(name)?.[1]).filter((name) => name !== undefined);
  const hostName = names.find((candidate) => isIP(candidate) === 0);
  const commonName = /(?:^|, )CN=([^,]+)/.exec(subject)?.[1];
  return hostName ?? names[0] ?? commonName;
}

function withServerName(tls: TlsAnswer, { chain, wrongName, serverName }: TlsResponse): Trust {
  const [certificate] = chain;
  const settings = tls.ca === undefined ? {} : { tls };
  const doesNameMatch = wrongName === undefined;
  if (doesNameMatch || certificate === undefined) return settings;
  const name = validName(certificate);
  if (name === undefined) return settings;
  // A trusted self-signed certificate belongs to one server, so its name is safe to use. `*.example.com` becomes `node.example.com`.
  // A certificate authority signs for many servers, so the user must confirm the name in that case.
  if (chain.length === 1 && isSelfSigned(certificate)) return { tls: { ...tls, serverName: name.replace(/^\*/, 'node') } };
  const advice = `Please use that name in the address or, if this is the right server, add serverName: ${name} to its tls in the file.`;
  return { ...settings, problem: `its certificate is for ${name}, not for ${serverName}. ${advice}` };
}

function whyUntrusted({ chain: [certificate], untrusted }: TlsResponse, hasCaFiles: boolean): string {
  const rerunAdvice = 'and run init again with --force';
  if (untrusted === 'CERT_HAS_EXPIRED') return `its certificate has expired. Please have it replaced, ${rerunAdvice}.`;
  if (certificate !== undefined && isSelfSigned(certificate)) {
    const why = hasCaFiles ? 'no file of --ca makes its self-signed certificate trusted' : 'its certificate is self-signed';
    return `${why}. Please copy it from the server (AISBF keeps it in ~/.aisbf/ssl/cert.pem), ${rerunAdvice} --ca FILE..., one file for each certificate.`;
  }
  return `its certificate is not trusted (${untrusted}). Please get the certificate of its authority (${certificate?.issuer}), ${rerunAdvice} --ca FILE.`;
}

export async function findTrust(handshake: Handshake, caFiles: readonly string[]): Promise<Trust> {
  let response: TlsResponse | undefined;
  const systemAuthorities: TlsAnswer = {};
  for (const tls of [...caFiles.map((ca) => ({ ca })), systemAuthorities]) {
    response = await handshake(tls);
    if (response === undefined) break;
    if (response.untrusted === undefined) return withServerName(tls, response);
  }
  if (response !== undefined) return { problem: whyUntrusted(response, caFiles.length > 0) };
  // The server is down, so no file could be tested. If `--ca` names exactly one file, that file is assumed to fit.
  return caFiles.length === 1 && caFiles[0] !== undefined ? { tls: { ca: caFiles[0] } } : {};
}
