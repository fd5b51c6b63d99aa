import type { Cluster } from '../../../cluster-file/cluster.js';
import type { Outcome, Row } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import { NeedMissing, type Tokens } from '../tokens.js';
import { LockedTables } from './locked-tables.js';
import { MysqlAccount } from './mysql-account.js';
import { outcomeOfStoreError } from './store-outcome.js';
import { StoreReachability } from './store-reachability.js';

function toRecordableValue(value: unknown): string | number | null {
  if (value === null || value === undefined) return null;
  if (typeof value === 'string') return value;
  if (typeof value === 'number') return Number.isFinite(value) ? value : String(value);
  if (typeof value === 'boolean') return value ? 1 : 0;
  if (typeof value === 'bigint') return String(value);
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? null : value.toISOString();
  if (Buffer.isBuffer(value)) return value.toString('utf8');
  return JSON.stringify(value);
}

/** Converts a row to the values that a run record can hold: strings, numbers and null. Big integers and dates become text. */
function toRecordableRow(raw: object): Row {
  return Object.fromEntries(Object.entries(raw).map(([column, value]: [string, unknown]) => [column, toRecordableValue(value)]));
}

/** The cluster file may declare 3 MySQL accounts: `read` and `write` for this tool, and `nodes`, the account of the AISBF nodes. */
type AccountName = SqlRequest['account'];
/** The key of the cluster file that holds the URL of each account. */
const SETTINGS = { read: 'mysql.url', write: 'mysql.writeUrl', nodes: 'mysql.nodesAccount' } as const;

/**
 * Sends SQL statements to the cluster's database. Only the `write` account can write, and it is used only by probes that remove their
 * test rows afterwards.
 */
export class MysqlProbe {
  readonly #accounts = new Map<AccountName, MysqlAccount>();
  /** Reachability is a property of the server, so all accounts share it. */
  readonly #reachability = new StoreReachability();
  readonly #lockedTables = new LockedTables();

  constructor(
    readonly cluster: Cluster,
    readonly tokens: Tokens,
  ) {}

  /** Runs a statement, and returns its result or its error as an outcome. @throws {NeedMissing} if the cluster file lacks the account */
  async send(request: SqlRequest): Promise<Outcome> {
    const account = this.#account(request.account);
    // A parameter may refer to a token by name. It is replaced with the token's value here.
    const values = request.params.map((value) => this.tokens.sqlValue(value));
    try {
      const { result, ...times } = await account.query(request.sql, values, request.fresh);
      if (!Array.isArray(result)) return { kind: 'answered', answer: { kind: 'sql', rows: [], affected: result.affectedRows, ...times } };
      const rows = result.map((row: object) => toRecordableRow(row));
      return { kind: 'answered', answer: { kind: 'sql', rows, ...times } };
    } catch (thrown) {
      return outcomeOfStoreError(thrown, SETTINGS[request.account]);
    }
  }

  close(): void {
    for (const account of this.#accounts.values()) account.close();
  }

  #account(name: AccountName): MysqlAccount {
    const existing = this.#accounts.get(name);
    if (existing) return existing;
    const { mysql, limits } = this.cluster;
    const urls = { read: mysql?.url, write: mysql?.writeUrl, nodes: mysql?.nodesAccount };
    const url = urls[name];
    if (!url) throw new NeedMissing(`${SETTINGS[name]} is not declared`);
    const isReadOnly = name !== 'write';
    const account = new MysqlAccount(url, isReadOnly, limits.storeTimeoutMs, this.#reachability, this.#lockedTables, mysql?.tls);
    this.#accounts.set(name, account);
    return account;
  }
}
