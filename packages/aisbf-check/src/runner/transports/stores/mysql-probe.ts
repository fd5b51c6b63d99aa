import type { Cluster } from '../../../cluster-file/cluster.js';
import type { Outcome } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import { withheldOutcome } from '../../scheduler/permissions.js';
import { NeedMissing, type Tokens } from '../tokens.js';
import { LockedTables } from './locked-tables.js';
import { MysqlAccount } from './mysql-account.js';
import { toRecordableRow, toTypedTable } from './mysql-rows.js';
import { outcomeOfStoreError } from './store-outcome.js';
import { StoreReachability } from './store-reachability.js';

type AccountName = SqlRequest['account'];
const SETTINGS = { read: 'mysql.url', write: 'mysql.writeUrl', nodes: 'mysql.nodesAccount' } as const;

/** Only the `write` account can write, and it is used only by probes that remove their test rows afterwards. */
export class MysqlProbe {
  readonly #accounts = new Map<AccountName, MysqlAccount>();
  /** Reachability is a property of the server, so all accounts share it. */
  readonly #reachability: StoreReachability;
  readonly #lockedTables = new LockedTables();

  constructor(
    readonly cluster: Cluster,
    readonly tokens: Tokens,
    readonly signal?: AbortSignal,
  ) {
    this.#reachability = new StoreReachability(signal);
  }

  /** Runs a statement, and returns its result or its error as an outcome. @throws {NeedMissing} if the cluster file lacks the account */
  async send(request: SqlRequest): Promise<Outcome> {
    const account = this.#account(request.account);
    const values = request.params.map((value) => this.tokens.sqlValue(value));
    const { step, keptColumns } = request;
    // A cleanup step runs even after an interruption.
    const limit = step && { ms: step.timeoutMs ?? account.timeoutMs, signal: step.cleanup === undefined ? this.signal : undefined };
    try {
      const { result, fields, ...times } = await account.query(request.sql, values, request.fresh, limit);
      if (!Array.isArray(result)) return { kind: 'answered', answer: { kind: 'sql', rows: [], affected: result.affectedRows, ...times } };
      const table = step === undefined ? { rows: result.map((row) => toRecordableRow(row, keptColumns)) } : toTypedTable(result, fields);
      return { kind: 'answered', answer: { kind: 'sql', ...table, ...times } };
    } catch (thrown) {
      if (limit?.signal?.aborted === true) return withheldOutcome('interrupted', 'the run ended before the statement did');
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
