import { performance } from 'node:perf_hooks';
import type { Connection, ConnectionOptions, QueryResult } from 'mysql2/promise';
import type { Tls } from '../../../cluster-file/cluster.js';
import type { Secret } from '../../../model/secret.js';
import { TLS_ONLY } from '../../../model/tls-only.js';
import { type Release, Semaphore } from '../../scheduler/locks.js';
import type { WaitingTables } from './locked-tables.js';
import { classifyStoreError, TlsMismatch } from './store-outcome.js';
import type { StoreReach } from './store-reachability.js';
import { addressOf, mysqlTls } from './store-tls.js';
import { within } from './with-timeout.js';

const CONNECTIONS = 3;
const MYSQL_PORT = 3306;
const ACCESS_DENIED = 1045;
/** ProxySQL binds a connection to the writers after a `SET` that it does not track, and then refuses what its rules send to readers. */
const LOCKED_TO_HOSTGROUP = 9006;

/** A connection that was idle for longer is tried before a statement goes over it: servers and proxies close idle ones. */
const SURELY_OPEN_MS = 250;
/** Whoever waits longer for a lock is told so by the server: an application would hang by then. */
const LOCK_WAIT_S = 2;

interface Idle {
  readonly connection: Connection;
  readonly sinceMs: number;
}

/** A statement's result, and how long it took on a connection that stood; where one had to be opened, how long that took. */
export interface StatementResult {
  readonly result: QueryResult;
  readonly tookMs: number;
  readonly connectMs?: number;
}

const hasNumber = (error: unknown, number: number): boolean => error instanceof Error && 'errno' in error && error.errno === number;

/** A few connections of one account, opened when first needed. */
export class MysqlAccount {
  #idle: readonly Idle[] = [];
  readonly #places = new Semaphore(CONNECTIONS);
  #limitsLockWaits = true;

  /**
   * @param readOnly true: the server itself refuses writes on these connections
   * @param waiting tables that are known to be locked
   * @param tls left out: no TLS
   */
  constructor(
    readonly url: Secret,
    readonly readOnly: boolean,
    readonly timeoutMs: number,
    readonly reach: StoreReach,
    readonly waiting: WaitingTables,
    readonly tls?: Tls,
  ) {}

  /**
   * One statement. A connection on which anything failed is not used again.
   *
   * @param fresh true: on a connection of its own, also where its tables were locked before
   * @throws the driver's error, StoreTimeout or StoreLocked
   */
  async query(sql: string, values: readonly (string | number | null)[], fresh = false): Promise<StatementResult> {
    // The proxy did not pass such a statement on. Each try drops a bound connection, and no new one is bound.
    for (let tries = 0; ; tries += 1) {
      try {
        return await this.#send(sql, values, fresh);
      } catch (error) {
        if (!hasNumber(error, LOCKED_TO_HOSTGROUP) || tries > CONNECTIONS) throw error;
        this.#limitsLockWaits = false;
      }
    }
  }

  async #send(sql: string, values: readonly (string | number | null)[], fresh: boolean): Promise<StatementResult> {
    const leave: Release = await this.#places.acquire();
    try {
      this.reach.check();
      if (!fresh) this.waiting.check(sql);
      const kept = fresh ? undefined : await this.#kept();
      const openMs = performance.now();
      const connection = kept ?? (await this.#open());
      try {
        const fromMs = performance.now();
        const sent = connection.query({ sql, values: [...values], timeout: this.timeoutMs });
        const [result] = await within(this.timeoutMs + 500, sent, 'the statement', () => connection.destroy());
        const sinceMs = performance.now();
        if (fresh) connection.destroy();
        else this.#idle = [...this.#idle, { connection, sinceMs }];
        const times = { tookMs: Math.round(sinceMs - fromMs), ...(kept === undefined ? { connectMs: Math.round(fromMs - openMs) } : {}) };
        return { result, ...times };
      } catch (error) {
        connection.destroy();
        if (error instanceof Error && classifyStoreError(error) === 'store-locked') this.waiting.waited(sql, error);
        throw error;
      }
    } finally {
      leave();
    }
  }

  /** Ends what is idle; statements under way have ended before. */
  close(): void {
    for (const { connection } of this.#idle) connection.destroy();
    this.#idle = [];
  }

  /** An idle connection that is still open; those that were closed meanwhile are dropped without a word. @throws {StoreTimeout} */
  async #kept(): Promise<Connection | undefined> {
    for (;;) {
      const last = this.#idle.at(-1);
      if (last === undefined) return undefined;
      const { connection, sinceMs } = last;
      this.#drop(connection);
      if (performance.now() - sinceMs < SURELY_OPEN_MS) return connection;
      try {
        await within(this.timeoutMs, connection.ping(), 'the answer on an open connection');
        return connection;
      } catch (error) {
        connection.destroy();
        if (classifyStoreError(error) === 'store-timeout') throw error;
      }
    }
  }

  #drop(connection: Connection): void {
    this.#idle = this.#idle.filter((idle) => idle.connection !== connection);
  }

  async #open(): Promise<Connection> {
    try {
      const connection = await this.#connect();
      this.reach.reached();
      return connection;
    } catch (error) {
      this.reach.failed(error);
      throw (await this.#wantsTls(error)) ? new TlsMismatch(TLS_ONLY, error) : error;
    }
  }

  /**
   * Whether an account that was rejected without TLS is let in with it: the server says the same of a wrong password and of an account or
   * server that requires TLS.
   */
  async #wantsTls(error: unknown): Promise<boolean> {
    if (this.tls !== undefined || !hasNumber(error, ACCESS_DENIED)) return false;
    try {
      (await this.#opened({ ssl: { rejectUnauthorized: false } })).destroy();
      return true;
    } catch {
      return false;
    }
  }

  async #connect(): Promise<Connection> {
    const connection = await this.#opened(this.tls === undefined ? {} : await mysqlTls(this.tls, addressOf(this.url.reveal(), MYSQL_PORT)));
    // A connection that dies while idle says so here. It is no outage: the next statement opens another.
    connection.on('error', () => {
      this.#drop(connection);
      connection.destroy();
    });
    const lockWaits = `, lock_wait_timeout = ${LOCK_WAIT_S}, innodb_lock_wait_timeout = ${LOCK_WAIT_S}`;
    // A server may begin sessions without autocommit: nobody would see our rows, and we would read an old snapshot.
    const setUp = connection.query(`SET SESSION autocommit = 1${this.#limitsLockWaits ? lockWaits : ''}`);
    // A proxy that refuses it leaves the time limit of the statement.
    await within(this.timeoutMs, setUp, 'the session set-up').catch((error: unknown) => {
      if (classifyStoreError(error) === 'store-timeout') throw error;
    });
    if (this.readOnly) await within(this.timeoutMs, connection.query('SET SESSION TRANSACTION READ ONLY'), 'the session set-up');
    return connection;
  }

  async #opened(over: Pick<ConnectionOptions, 'ssl' | 'host' | 'stream'>): Promise<Connection> {
    // Loaded when a database is asked for the first time: most of a short run's start would go into it.
    const { createConnection } = await import('mysql2/promise');
    const opening = createConnection({
      uri: this.url.reveal(),
      connectTimeout: this.timeoutMs,
      dateStrings: true,
      supportBigNumbers: true,
      multipleStatements: false,
      enableKeepAlive: false,
      // MySQL 8 and later send it to who logs in without TLS for the first time. Who is in between could read everything else as well.
      allowPublicKeyRetrieval: true,
      ...over,
    });
    // Who comes late is shown out: nobody waits for that connection any more.
    const discard = (): void => void opening.then((late) => late.destroy()).catch(() => undefined);
    return within(this.timeoutMs + 500, opening, 'the connection to MySQL', discard);
  }
}
