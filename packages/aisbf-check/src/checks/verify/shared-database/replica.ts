import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { unknown } from '../../../engine/results.js';
import type { Observation, Row } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { ProbeResult } from '../../../model/test-result.js';
import { mysqlVariable } from '../database-state/variables.js';

/** MySQL and MariaDB name the lag differently. `SQL_Delay` is the lag that was configured. */
const LAG_COLUMNS = ['Seconds_Behind_Source', 'Seconds_Behind_Master'];
const DELAY_COLUMN = 'SQL_Delay';

/** The other columns may quote a failed statement, and so a token. */
const statusRequest = (nth: string): SqlRequest => ({
  ...sqlRequest({ title: 'how far it lags as a replica', sql: 'SHOW REPLICA STATUS', nth }),
  keptColumns: [...LAG_COLUMNS, DELAY_COLUMN],
  isOptional: true,
});

/** Any account may send these. MySQL 8 has neither `Slaves_running` nor `gtid_slave_pos`. */
const SIGNS_OF_REPLICATION: readonly SqlRequest[] = [
  sqlRequest({ title: 'whether it replicates', sql: "SHOW GLOBAL STATUS WHERE variable_name IN ('Slave_running', 'Slaves_running')" }),
  sqlRequest({
    title: 'whether it is set up as a replica',
    sql: "SHOW GLOBAL VARIABLES WHERE variable_name IN ('read_only', 'innodb_read_only', 'gtid_slave_pos')",
  }),
];

/** The number of statements that {@link possibleLag} sends. */
export const REPLICA_READS = 1 + SIGNS_OF_REPLICATION.length;

export interface Lag {
  /** False if the server is only known to be read-only. */
  readonly isReplica: boolean;
  /** Undefined if the server does not tell. */
  readonly seconds: number | undefined;
  readonly mayReadStatus: boolean;
  readonly evidence: readonly string[];
}

/** Returns undefined if replication is stopped. */
function secondsBehind(row: Row): number | undefined {
  const behind = LAG_COLUMNS.map((column) => row[column]).find((value) => value !== undefined && value !== null);
  return behind === undefined ? undefined : Math.max(Number(behind), Number(row[DELAY_COLUMN] ?? 0));
}

function lagIn([status, ...signs]: readonly Observation[]): Omit<Lag, 'evidence'> | undefined {
  if (status?.outcome.kind === 'answered' && status.outcome.answer.kind === 'sql') {
    const lags = status.outcome.answer.rows.map(secondsBehind);
    if (lags.every((seconds) => seconds === 0)) return undefined;
    const known = lags.filter((seconds) => seconds !== undefined);
    return { isReplica: true, seconds: known.length < lags.length ? undefined : Math.max(...known), mayReadStatus: true };
  }
  const variable = (name: string): string | undefined => signs.map((sign) => mysqlVariable(sign, name)).find((one) => one !== undefined);
  const isOn = (name: string): boolean => !['OFF', '0', undefined].includes(variable(name));
  const isReplica = isOn('slave_running') || isOn('slaves_running');
  const hasNeverReplicated = variable('gtid_slave_pos') === '';
  const mayBeReplica = (isOn('read_only') || isOn('innodb_read_only')) && !hasNeverReplicated;
  return isReplica || mayBeReplica ? { isReplica, seconds: undefined, mayReadStatus: false } : undefined;
}

/**
 * Call this when a row has not appeared at `mysql.url`. Returns undefined unless that server may be a replica that lags.
 * @param subject names the missing row, so that each gets a new reading
 */
export function* possibleLag(ctx: CheckContext, subject: string): Judging<Lag | undefined> {
  if (ctx.legacyReads) return undefined;
  const requests = [statusRequest(subject), ...SIGNS_OF_REPLICATION];
  const lag = lagIn(yield* observeAll(requests));
  return lag && { ...lag, evidence: requests.map(({ key }) => key) };
}

function describeLag({ isReplica, seconds, mayReadStatus }: Lag, waitedSeconds: number): string {
  if (seconds !== undefined) return `is a replica that lags by at least ${seconds} s`;
  if (mayReadStatus) return 'is a replica whose replication is stopped';
  return `${isReplica ? 'is' : 'is read-only, and may be'} a replica whose lag may exceed ${waitedSeconds} s (its account may not run SHOW REPLICA STATUS)`;
}

/** Builds the result of a proof whose row did not arrive in time. */
export function lagResult(lag: Lag, waitedMs: number): ProbeResult {
  const waitedSeconds = waitedMs / 1000;
  const reason = `no new row arrived within ${waitedSeconds} s, and mysql.url ${describeLag(lag, waitedSeconds)}`;
  return unknown('inconclusive', reason, lag.evidence, { because: 'replica-lags' });
}
