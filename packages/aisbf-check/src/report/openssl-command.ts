import type { Cluster } from '../cluster-file/cluster.js';
import { opensslProxy } from '../cluster-file/proxy-arguments.js';
import { targetAddressOf } from '../cluster-file/target-address.js';
import type { TlsRequest } from '../model/probe-request.js';
import { shellQuote } from '../model/shell-quote.js';

/** Returns the openssl command that prints the certificate of the request's target. Returns undefined if the cluster has no such target. */
export function opensslCommandOf({ to }: TlsRequest, cluster: Cluster): string | undefined {
  const target = targetAddressOf(to, cluster);
  if (target === undefined) return undefined;
  const { hostname, port } = new URL(target.url);
  const serverName = target.tls?.serverName ?? (target.host === undefined ? hostname : new URL(`https://${target.host}`).hostname);
  const { ca, cert, key } = target.tls ?? {};
  const words = [
    'openssl',
    's_client',
    ...opensslProxy(target.url, cluster),
    '-connect',
    shellQuote(`${hostname}:${port === '' ? '443' : port}`),
    '-servername',
    shellQuote(serverName),
  ];
  if (ca !== undefined) words.push('-CAfile', shellQuote(ca));
  if (cert !== undefined) words.push('-cert', shellQuote(cert));
  if (key !== undefined) words.push('-key', shellQuote(key));
  return `${words.join(' ')} </dev/null | openssl x509 -noout -subject -issuer -dates -ext subjectAltName`;
}
