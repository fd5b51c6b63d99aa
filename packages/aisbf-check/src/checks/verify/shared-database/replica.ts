import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs } from '../../../engine/convergence.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { sqlResponseOf } from '../../../engine/outcomes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { unknown } from '../../../engine/results.js';
import type { Observation, Row } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { ProbeResult } from '../../../model/test-result.js';
import { mysqlVariable } from '../database-state/variables.js';

// The server that this tool reads (`mysql.url`) may be a replica. A row that a node wrote may then be missing only because it is late.

const MIN_ROW_WAIT_MS = 5000;

/** Returns how long to wait for a row that a node wrote. It may have to travel from another primary, or to a replica. */
export const rowWaitMs = (ctx: CheckContext): number => Math.max(MIN_ROW_WAIT_MS, convergenceWindowMs(ctx));

/** MySQL and MariaDB name the measured lag differently. */
const LAG_COLUMNS = ['Seconds_Behind_Source', 'Seconds_Behind_Master'];
/** This column holds the lag that was configured on purpose. */
const DELAY_COLUMN = 'SQL_Delay';

const replicaStatusQuery = (label: string): SqlRequest => ({
  ...sqlRequest({ title: 'how far it lags as a replica', sql: 'SHOW REPLICA STATUS', nth: label }),
  // The other columns are not recorded, because they may quote a failed statement, and so a token.
  keptColumns: [...LAG_COLUMNS, DELAY_COLUMN],
  // A record without this query stays valid, because older versions of this tool did not send it.
  isOptional: true,
});

/** Unlike SHOW REPLICA STATUS, these need no privilege. MySQL 8 lacks the variables `Slaves_running` and `gtid_slave_pos`. */
const VARIABLE_QUERIES: readonly SqlRequest[] = [
  sqlRequest({ title: 'whether it replicates', sql: "SHOW GLOBAL STATUS WHERE variable_name IN ('Slave_running', 'Slaves_running')" }),
  sqlRequest({
    title: 'whether it is set up as a replica',
    sql: "SHOW GLOBAL VARIABLES WHERE variable_name IN ('read_only', 'innodb_read_only', 'gtid_slave_pos')",
  }),
];

/** The number of statements that {@link possibleLag} sends. */
export const REPLICA_READS = 1 + VARIABLE_QUERIES.length;

export interface Lag {
  /** False if the server is only known to be read-only. */
  readonly isReplica: boolean;
  /** It is undefined if replication is stopped, or if the account may not read the lag. */
  readonly seconds: number | undefined;
  /** Whether the account may run SHOW REPLICA STATUS. */
  readonly mayReadStatus: boolean;
  readonly evidence: readonly string[];
}

/**
 * Decides whether replication lag could explain a row that has not appeared at `mysql.url`. Returns undefined if it could not.
 *
 * @param missingRow names the row. Equal probes are sent only once, so the name gives each row a new reading of the lag.
 * @example `Seconds_Behind_Master: 12` gives a lag of 12 s. If the account may not read that, `read_only: ON` gives a lag of unknown length.
 */
export function* possibleLag(ctx: CheckContext, missingRow: string): Judging<Lag | undefined> {
  // `legacyReads` is set while replaying a run of an older version of this tool, which did not send these queries.
  if (ctx.legacyReads) return undefined;
  const queries = [replicaStatusQuery(missingRow), ...VARIABLE_QUERIES];
  const [status, ...variables] = yield* observeAll(queries);
  const statusRows = sqlResponseOf(status?.outcome)?.rows;
  // The status query fails if the account lacks the privilege. The variables are the fallback.
  const lag = statusRows === undefined ? lagByVariables(variables) : lagByStatus(statusRows);
  return lag && { ...lag, evidence: queries.map(({ key }) => key) };
}

/** The status has one row for each source that the server replicates from, and none on a primary. The slowest source counts. */
function lagByStatus(rows: readonly Row[]): Omit<Lag, 'evidence'> | undefined {
  const lags = rows.map(secondsBehind);
  const isPrimaryOrUpToDate = lags.every((seconds) => seconds === 0);
  if (isPrimaryOrUpToDate) return undefined;
  const runningLags = lags.filter((seconds) => seconds !== undefined);
  const isAnyStopped = runningLags.length < lags.length;
  return { isReplica: true, seconds: isAnyStopped ? undefined : Math.max(...runningLags), mayReadStatus: true };
}

/** Returns the measured lag or the configured delay, whichever is larger. Returns undefined if replication is stopped: the lag is NULL then. */
function secondsBehind(row: Row): number | undefined {
  const values = LAG_COLUMNS.map((column) => row[column]);
  const measured = values.find((value) => value !== undefined && value !== null);
  if (measured === undefined) return undefined;
  return Math.max(Number(measured), Number(row[DELAY_COLUMN] ?? 0));
}

/** A variable that the server lacks counts as off. */
const OFF_VALUES = ['OFF', '0', undefined];

/** Without the status, a server may lag if it replicates. So may a read-only server, unless it shows that it has never been a replica. */
function lagByVariables(observations: readonly Observation[]): Omit<Lag, 'evidence'> | undefined {
  function variable(name: string): string | undefined {
    const values = observations.map((observation) => mysqlVariable(observation, name));
    return values.find((value) => value !== undefined);
  }
  const isOn = (name: string): boolean => !OFF_VALUES.includes(variable(name));
  const isReplica = isOn('slave_running') || isOn('slaves_running');
  const isReadOnly = isOn('read_only') || isOn('innodb_read_only');
  // MariaDB keeps the last replicated transaction in this variable.
  const hasNeverReplicated = variable('gtid_slave_pos') === '';
  const mayBeReplica = isReadOnly && !hasNeverReplicated;
  return isReplica || mayBeReplica ? { isReplica, seconds: undefined, mayReadStatus: false } : undefined;
}

/** Builds the inconclusive result of a proof whose row did not arrive in time. */
export function lagResult(lag: Lag, waitedMs: number): ProbeResult {
  const waitedSeconds = waitedMs / 1000;
  const reason = `no new row arrived within ${waitedSeconds} s, and mysql.url ${describeLag(lag, waitedSeconds)}`;
  return unknown('inconclusive', reason, lag.evidence, { because: 'replica-lags' });
}

function describeLag({ isReplica, seconds, mayReadStatus }: Lag, waitedSeconds: number): string {
  if (seconds !== undefined) return `is a replica that lags by at least ${seconds} s`;
  if (mayReadStatus) return 'is a replica whose replication is stopped';
  return `${isReplica ? 'is' : 'is read-only, and may be'} a replica whose lag may exceed ${waitedSeconds} s (its account may not run SHOW REPLICA STATUS)`;
}
