import { errors } from 'undici';
import type { ErrorClass, Outcome } from '../../../model/observation.js';
import { codesOf, describeThrown, OUT_OF_RESOURCES, TEMPORARY_DNS_FAILURE, TLS_CODE } from '../error-codes.js';
import { LostBehindProxy, ProxyError } from './proxy-error.js';

const CLASS_OF_CODE: Readonly<Record<string, ErrorClass>> = {
  ECONNREFUSED: 'refused',
  ECONNRESET: 'reset',
  EPIPE: 'reset',
  UND_ERR_SOCKET: 'closed',
  UND_ERR_CONNECT_TIMEOUT: 'connect-timeout',
  ETIMEDOUT: 'connect-timeout',
  UND_ERR_HEADERS_TIMEOUT: 'headers-timeout',
  UND_ERR_BODY_TIMEOUT: 'body-timeout',
  ENOTFOUND: 'dns',
  EAI_FAIL: 'dns',
  EAI_NODATA: 'dns',
  EAI_NONAME: 'dns',
  EHOSTUNREACH: 'unreachable',
  ENETUNREACH: 'unreachable',
  EHOSTDOWN: 'unreachable',
  ENETDOWN: 'unreachable',
  EPROTO: 'tls',
  UND_ERR_HEADERS_OVERFLOW: 'protocol',
  UND_ERR_RES_CONTENT_LENGTH_MISMATCH: 'protocol',
  UND_ERR_RES_EXCEEDED_MAX_SIZE: 'too-large',
};

/** A connection that ends within the TLS handshake has no code of its own. */
const WITHIN_HANDSHAKE = /before secure TLS connection was established/;

/** The parser's own errors come without a code. */
const isParserError = (thrown: unknown): boolean =>
  thrown instanceof errors.HTTPParserError || (thrown instanceof errors.SocketError && thrown.message === 'bad response');

function classOfCode(code: string): ErrorClass | undefined {
  if (OUT_OF_RESOURCES.has(code)) return 'observer';
  // Temporary DNS failures have been retried by now, so this name cannot be resolved.
  if (code === TEMPORARY_DNS_FAILURE) return 'dns';
  if (TLS_CODE.test(code)) return 'tls';
  return code.startsWith('HPE_') ? 'protocol' : CLASS_OF_CODE[code];
}

type Unanswered = Omit<Extract<Outcome, { kind: 'unanswered' }>, 'kind' | 'setting'>;

/** An unknown error is blamed on this machine, and not on the target. */
export function classifyHttpError(thrown: unknown): Unanswered {
  const message = describeThrown(thrown);
  if (thrown instanceof ProxyError) return { class: 'proxy', message: thrown.message, proxy: { url: thrown.url, trouble: thrown.trouble } };
  if (thrown instanceof LostBehindProxy) return { class: thrown.errorClass, message: thrown.message };
  if (isParserError(thrown)) return { class: 'protocol', message };
  if (WITHIN_HANDSHAKE.test(message)) return { class: 'tls', message };
  // undici wraps the system's error in a generic one (`closed`), so any other class is more specific.
  const classes = codesOf(thrown)
    .map(classOfCode)
    .filter((errorClass) => errorClass !== undefined);
  const specificClass = classes.find((errorClass) => errorClass !== 'closed');
  return { class: specificClass ?? classes[0] ?? 'observer', message };
}
