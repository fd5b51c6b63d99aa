import type { ProxyServer } from '../../../cluster-file/cluster.js';
import type { ProxyTrouble } from '../../../model/observation.js';
import { codesOf, describeThrown } from '../error-codes.js';

interface Refusal {
  readonly trouble: ProxyTrouble;
  readonly why: string;
  /** The advice. The message puts the word "Please" before it. */
  readonly please: string;
}

/** The declared proxy did not let a probe through. The target was never reached, so it is not at fault. */
export class ProxyError extends Error {
  override readonly name = 'ProxyError';
  readonly trouble: ProxyTrouble;

  constructor(
    readonly url: string,
    target: string,
    { trouble, why, please }: Refusal,
    cause?: unknown,
  ) {
    super(`Failed to reach ${target} through the proxy ${url}: ${why}. Please ${please}.`, { cause });
    this.trouble = trouble;
  }
}

const GATEWAY_STATUSES: ReadonlySet<number> = new Set([502, 503, 504]);

export const unreachableProxy = ({ url }: ProxyServer, target: string, cause: unknown): ProxyError =>
  new ProxyError(
    url,
    target,
    {
      trouble: 'unreachable',
      why: `no connection to the proxy (${describeThrown(cause)})`,
      please: 'correct the address of the proxy (proxy: in the cluster file, or --proxy), or check that it runs',
    },
    cause,
  );

export function brokenTunnel({ url }: ProxyServer, target: string, cause: unknown): ProxyError {
  const isLate = codesOf(cause).includes('UND_ERR_HEADERS_TIMEOUT');
  return new ProxyError(
    url,
    target,
    {
      trouble: isLate ? 'target-unreachable' : 'failed',
      why: isLate ? 'it did not answer CONNECT in time' : `it did not answer CONNECT (${describeThrown(cause)})`,
      please: isLate
        ? "see from the proxy's machine whether that address can be reached, or name the host in noProxy"
        : 'check that it is an HTTP proxy, and read its log',
    },
    cause,
  );
}

function refusalOf(status: number, detail: string, hasLogin: boolean): Refusal {
  if (status === 407)
    return {
      trouble: 'credentials',
      why: hasLogin ? `it rejects the credentials (${detail})` : `it demands credentials (${detail})`,
      please: hasLogin
        ? 'correct user and password of the proxy'
        : `give them in its address, http://USER:\${NAME}@HOST:PORT, NAME being a variable`,
    };
  if (GATEWAY_STATUSES.has(status))
    return {
      trouble: 'target-unreachable',
      why: `it could not reach it (${detail})`,
      please: "see from the proxy's machine whether that address can be reached, or name the host in noProxy",
    };
  if (status >= 400 && status < 500)
    return {
      trouble: 'denied',
      why: `it denies access (${detail})`,
      please: 'have the proxy allow that host and port, or name the host in noProxy',
    };
  return { trouble: 'failed', why: `its response is unexpected (${detail})`, please: 'read its log' };
}

export const refusedTunnel = ({ url, login }: ProxyServer, target: string, status: number): ProxyError =>
  new ProxyError(url, target, refusalOf(status, `CONNECT: HTTP ${status}`, login !== undefined));

/** Matches the errors in Squid's X-Squid-Error header which mean that the request never reached the target. */
const SQUID = /^(ERR_(?:CACHE_)?ACCESS_DENIED|ERR_CONNECT_FAIL|ERR_DNS_FAIL|ERR_CANNOT_FORWARD|ERR_SECURE_CONNECT_FAIL)\b/;
/** The equivalent errors of the Proxy-Status header (RFC 9209). */
const PROXY_STATUS_ERRORS = [
  'dns_timeout',
  'dns_error',
  'destination_not_found',
  'destination_unavailable',
  'destination_ip_prohibited',
  'destination_ip_unroutable',
  'connection_refused',
  'connection_timeout',
  'connection_limit_reached',
  'http_request_denied',
  'tls_protocol_error',
  'tls_certificate_error',
];
/** Captures the error in a header such as `proxy.example; error=dns_timeout`. */
const PROXY_STATUS = new RegExp(String.raw`;\s*error="?(${PROXY_STATUS_ERRORS.join('|')})\b`);

function describeProxyResponse(status: number, headers: Readonly<Record<string, string>>): string | undefined {
  if (status === 407) return `HTTP ${status}`;
  if (status < 400) return undefined;
  const errorName = SQUID.exec(headers['x-squid-error'] ?? '')?.[1] ?? PROXY_STATUS.exec(headers['proxy-status'] ?? '')?.[1];
  return errorName === undefined ? undefined : `HTTP ${status}, ${errorName}`;
}

export function refusedForward(
  { url, login }: ProxyServer,
  target: string,
  status: number,
  headers: Readonly<Record<string, string>>,
): ProxyError | undefined {
  const detail = describeProxyResponse(status, headers);
  return detail === undefined ? undefined : new ProxyError(url, target, refusalOf(status, detail, login !== undefined));
}
