import { addAbortListener } from 'node:events';
import { performance } from 'node:perf_hooks';
import type { Connection } from 'mysql2/promise';
import { STATEMENT_TIMEOUT } from '../../../model/statement-timeout.js';
import { classifyStoreError } from './store-outcome.js';
import { withStoreTimeout } from './with-timeout.js';

/** The time limit of a spec's statement. The server enforces it, because a statement outlives its connection, and even this process. */
export interface StatementLimit {
  readonly ms: number;
  readonly signal: AbortSignal | undefined;
}

const limitsMs = new WeakMap<Connection, number | undefined>();

/** Sets the server's time limit for the statements of a connection. Undefined restores the default. @throws {StoreTimeout} */
export async function setServerLimit(connection: Connection, limitMs: number | undefined, timeoutMs: number): Promise<void> {
  if (limitsMs.get(connection) === limitMs) return;
  limitsMs.set(connection, limitMs);
  const onMariadb = `max_statement_time = ${limitMs === undefined ? 'DEFAULT' : limitMs / 1000}`;
  const onMysql = `max_execution_time = ${limitMs ?? 'DEFAULT'}`;
  for (const setting of [onMariadb, onMysql]) {
    try {
      await withStoreTimeout(timeoutMs, connection.query(`SET SESSION ${setting}`), 'the session set-up');
      return;
    } catch (error) {
      // Each server rejects the other's variable, and a proxy may reject both.
      if (classifyStoreError(error) !== 'store-error') throw error;
    }
  }
}

/** Waits for a statement until the run is interrupted. A late result is a time-out, because a stopped SLEEP or BENCHMARK returns a row. */
export async function resultWithin<T>({ ms, signal }: StatementLimit, send: () => Promise<T>): Promise<T> {
  signal?.throwIfAborted();
  const sentMs = performance.now();
  let listener: Disposable | undefined;
  const result = await new Promise<T>((resolve, reject) => {
    listener = signal && addAbortListener(signal, () => reject(signal.reason));
    send().then(resolve, reject);
  }).finally(() => listener?.[Symbol.dispose]());
  if (performance.now() - sentMs < ms) return result;
  throw Object.assign(new Error(`the statement took longer than ${ms} ms`), { errno: STATEMENT_TIMEOUT.mysql });
}
