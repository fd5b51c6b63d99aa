import type { Cluster } from '../cluster-file/cluster.js';
import { opensslProxy } from '../cluster-file/proxy-arguments.js';
import { targetAddressOf } from '../cluster-file/target-address.js';
import type { TlsRequest } from '../model/probe-request.js';
import { shellQuote } from '../model/shell-quote.js';

export function opensslCommandOf({ to }: TlsRequest, cluster: Cluster): string | undefined {
  const target = targetAddressOf(to, cluster);
  if (target === undefined) return undefined;
  const { hostname, port } = new URL(target.url);
  const requestedHostname = (): string => (target.host === undefined ? hostname : new URL(`https://${target.host}`).hostname);
  const serverName = target.tls?.serverName ?? requestedHostname();
  const { ca, cert, key } = target.tls ?? {};
  const commandParts = [
    'openssl',
    's_client',
    ...opensslProxy(target.url, cluster),
    '-connect',
    shellQuote(`${hostname}:${port === '' ? '443' : port}`),
    '-servername',
    shellQuote(serverName),
  ];
  if (ca !== undefined) commandParts.push('-CAfile', shellQuote(ca));
  if (cert !== undefined) commandParts.push('-cert', shellQuote(cert));
  if (key !== undefined) commandParts.push('-key', shellQuote(key));
  return `${commandParts.join(' ')} </dev/null | openssl x509 -noout -subject -issuer -dates -ext subjectAltName`;
}
