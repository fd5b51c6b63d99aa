import type { ProxyServer } from '../../../cluster-file/cluster.js';
import type { ErrorClass, ProxyTrouble } from '../../../model/observation.js';
import { isGatewayStatus } from '../../../model/status-pattern.js';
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

type Headers = Readonly<Record<string, string>>;

/** Tinyproxy marks its own responses only by this header. One that it relays keeps the header of its author. */
const isFromTinyproxy = (headers: Headers): boolean => /^tinyproxy\b/i.test(headers['server'] ?? '');

/** Tinyproxy returns 401 for a wrong password, and 500 if it cannot connect. */
const TINYPROXY_STATUSES: Readonly<Record<number, number>> = { 401: 407, 500: 502 };

const standardStatus = (status: number, headers: Headers): number =>
  isFromTinyproxy(headers) ? (TINYPROXY_STATUSES[status] ?? status) : status;

function refusalOf(status: number, detail: string, hasLogin: boolean): Refusal {
  if (status === 407)
    return {
      trouble: 'credentials',
      why: hasLogin ? `it rejects the credentials (${detail})` : `it demands credentials (${detail})`,
      please: hasLogin
        ? 'correct user and password of the proxy'
        : `give them in its address, http://USER:\${NAME}@HOST:PORT, NAME being a variable`,
    };
  if (isGatewayStatus(status))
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

export const refusedTunnel = ({ url, login }: ProxyServer, target: string, status: number, headers: Headers): ProxyError =>
  new ProxyError(url, target, refusalOf(standardStatus(status, headers), `CONNECT: HTTP ${status}`, login !== undefined));

/** Squid names each error of its own in this header. */
const squidErrorIn = (headers: Headers): string | undefined => /^ERR_\w+/.exec(headers['x-squid-error'] ?? '')?.[0];

/** With these errors Squid had connected to the target. Each is mapped to what a request without a proxy would have met. */
const LOSSES_BEHIND_SQUID: Readonly<Record<string, ErrorClass>> = {
  ERR_ZERO_SIZE_OBJECT: 'closed',
  ERR_READ_ERROR: 'reset',
  ERR_WRITE_ERROR: 'reset',
  ERR_READ_TIMEOUT: 'headers-timeout',
  ERR_INVALID_RESP: 'protocol',
};

/** The proxy passed the request on, and reports that the target gave no valid response. */
export class LostBehindProxy extends Error {
  override readonly name = 'LostBehindProxy';

  constructor(
    readonly errorClass: ErrorClass,
    url: string,
    detail: string,
  ) {
    super(`the proxy ${url} got no valid response (${detail})`);
  }
}

/** The errors of the Proxy-Status header (RFC 9209) which mean that the request never reached the target. */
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

function describeProxyResponse(status: number, headers: Headers): string | undefined {
  if (status === 407) return `HTTP ${status}`;
  if (status < 400) return undefined;
  if (isFromTinyproxy(headers)) return `HTTP ${status} from Tinyproxy`;
  const errorName = squidErrorIn(headers) ?? PROXY_STATUS.exec(headers['proxy-status'] ?? '')?.[1];
  return errorName === undefined ? undefined : `HTTP ${status}, ${errorName}`;
}

/** Returns an error if the forwarding proxy wrote this response itself. */
export function errorOfForwardingProxy(
  { url, login }: ProxyServer,
  target: string,
  status: number,
  headers: Headers,
): ProxyError | LostBehindProxy | undefined {
  const detail = describeProxyResponse(status, headers);
  if (detail === undefined) return undefined;
  const loss = LOSSES_BEHIND_SQUID[squidErrorIn(headers) ?? ''];
  if (loss !== undefined) return new LostBehindProxy(loss, url, detail);
  return new ProxyError(url, target, refusalOf(standardStatus(status, headers), detail, login !== undefined));
}
