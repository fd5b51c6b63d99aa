import type { ErrorClass, Outcome } from '../../../model/observation.js';
import { ACCOUNT_DENIED, ACCOUNT_REJECTED } from '../../../model/redis-account-errors.js';
import { codesOf, describeThrown, isLocalFailure, TLS_CODE } from '../error-codes.js';

export class StoreTimeout extends Error {
  override readonly name = 'StoreTimeout';
}

/** A statement was skipped because an earlier one timed out on the same lock. */
export class StoreLocked extends Error {
  override readonly name = 'StoreLocked';

  constructor(cause: Error) {
    super(`known to be locked, not tried again: ${describeThrown(cause)}`, { cause });
  }
}

/** Only one side of the connection uses TLS. */
export class TlsMismatch extends Error {
  override readonly name = 'TlsMismatch';

  constructor(message: string, cause: unknown) {
    super(message, { cause });
  }
}

/** Maps the error codes of Node.js and mysql2. `store-refused` covers every connection that could not be opened or was lost. */
const CLASS_OF_CODE: Readonly<Record<string, ErrorClass>> = {
  ECONNREFUSED: 'store-refused',
  ECONNRESET: 'store-refused',
  EPIPE: 'store-refused',
  ENOTFOUND: 'store-refused',
  EAI_FAIL: 'store-refused',
  EAI_NODATA: 'store-refused',
  EAI_NONAME: 'store-refused',
  EHOSTUNREACH: 'store-refused',
  ENETUNREACH: 'store-refused',
  EHOSTDOWN: 'store-refused',
  ENETDOWN: 'store-refused',
  PROTOCOL_CONNECTION_LOST: 'store-refused',
  ETIMEDOUT: 'store-timeout',
  PROTOCOL_SEQUENCE_TIMEOUT: 'store-timeout',
  // mysql2 uses these codes when the server offers no TLS, and when the handshake fails.
  HANDSHAKE_NO_SSL_SUPPORT: 'store-tls',
  HANDSHAKE_SSL_ERROR: 'store-tls',
  EPROTO: 'store-tls',
};

/** MySQL and MariaDB name their errors differently, and mysql2 knows only some of the names. */
const CLASS_OF_NUMBER: ReadonlyMap<number, ErrorClass> = new Map<number, ErrorClass>([
  // The login failed. A connection without TLS to an account with `REQUIRE SSL` also gets 1045.
  [1045, 'store-rejected'],
  [1130, 'store-rejected'],
  [1698, 'store-rejected'],
  [1820, 'store-rejected'],
  [1862, 'store-rejected'],
  [3118, 'store-rejected'],
  [3955, 'store-rejected'],
  [4151, 'store-rejected'],
  // The account lacks a permission.
  [1044, 'store-denied'],
  [1142, 'store-denied'],
  [1143, 'store-denied'],
  [1227, 'store-denied'],
  [1370, 'store-denied'],
  [1251, 'store-tls'],
  [3159, 'store-tls'],
  [1046, 'store-unknown-database'],
  [1049, 'store-unknown-database'],
  [1040, 'store-connection-limit'],
  [1203, 'store-connection-limit'],
  [1226, 'store-connection-limit'],
  [1053, 'store-unready'],
  [1129, 'store-unready'],
  [1205, 'store-locked'],
  [1290, 'store-read-only'],
  [1836, 'store-read-only'],
]);

/** Redis errors have no codes, so they are matched by their message. The first match wins. */
const CLASS_OF_MESSAGE: readonly (readonly [RegExp, ErrorClass])[] = [
  [ACCOUNT_REJECTED, 'store-rejected'],
  [ACCOUNT_DENIED, 'store-denied'],
  [/^ERR (DB index is out of range|invalid DB index|SELECT is not allowed)/, 'store-unknown-database'],
  [
    /^(LOADING|MASTERDOWN|OOM|MISCONF|READONLY|BUSY|CLUSTERDOWN|MOVED |ASK |TRYAGAIN|NOREPLICAS|ERR max number of clients)/,
    'store-unready',
  ],
  // A server that requires TLS responds to plain text with a TLS alert. Its first byte, 0x15, is invalid in the Redis protocol.
  [/^Protocol error, got "\\u0015"/, 'store-tls'],
  [/before secure TLS connection was established/, 'store-tls'],
  [/^(Command timed out|connect ETIMEDOUT)/, 'store-timeout'],
  [/^(Connection is closed|Stream isn't writeable|Socket closed)/, 'store-refused'],
];

const errnoOf = (thrown: unknown): number =>
  thrown instanceof Error && 'errno' in thrown && typeof thrown.errno === 'number' ? thrown.errno : 0;

/** An unknown error counts as a failure of that one statement. */
export function classifyStoreError(thrown: unknown): ErrorClass {
  if (thrown instanceof StoreTimeout) return 'store-timeout';
  if (thrown instanceof TlsMismatch) return 'store-tls';
  if (thrown instanceof StoreLocked) return 'store-locked';
  if (isLocalFailure(thrown)) return 'observer';
  const byNumber = CLASS_OF_NUMBER.get(errnoOf(thrown));
  if (byNumber !== undefined) return byNumber;
  const codes = codesOf(thrown);
  const message = thrown instanceof Error ? thrown.message : '';
  const byMessage = CLASS_OF_MESSAGE.find(([pattern]) => pattern.test(message))?.[1];
  if (codes.some((code) => TLS_CODE.test(code))) return 'store-tls';
  const byCode = codes.map((code) => CLASS_OF_CODE[code]).find((errorClass) => errorClass !== undefined);
  return byMessage ?? byCode ?? 'store-error';
}

/** Returns true if the server accepted the connection and then closed it. */
export function wasClosedByServer(thrown: unknown): boolean {
  if (classifyStoreError(thrown) !== 'store-refused') return false;
  if (codesOf(thrown).some((code) => code === 'ECONNRESET' || code === 'EPIPE')) return true;
  return thrown instanceof Error && /^(Connection is closed|Stream isn't writeable|Socket closed)/.test(thrown.message);
}

/** Converts a store's error to an outcome. @param setting the key of the cluster file that holds the store's URL */
export const outcomeOfStoreError = (thrown: unknown, setting: string): Outcome => ({
  kind: 'unanswered',
  class: classifyStoreError(thrown),
  message: describeThrown(thrown),
  // Only MySQL's error numbers are recorded. The operating system's error numbers are negative.
  ...(errnoOf(thrown) > 0 ? { errorNumber: errnoOf(thrown) } : {}),
  ...(thrown instanceof Error && 'sqlState' in thrown && typeof thrown.sqlState === 'string' && { sqlState: thrown.sqlState }),
  setting,
});
