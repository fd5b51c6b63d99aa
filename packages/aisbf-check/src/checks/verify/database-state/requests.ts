import { sqlRequest } from '../../../engine/probes/sql.js';
import type { SqlRequest } from '../../../model/probe-request.js';

/** Reads the open connections and the counters of refused and aborted work, at the start or end of the run. Any account may do this. */
export const connectionsRequest = (when: 'first' | 'last'): SqlRequest =>
  sqlRequest({
    title: `its connections, ${when} reading`,
    sql: "SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'Connection_errors_max_connections', 'Uptime', 'Com_kill', 'Max_statement_time_exceeded', 'Max_execution_time_exceeded')",
    // The request's key is derived from this former SQL, so that old run records still match.
    asks: { sql: "SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'Connection_errors_max_connections')", params: [] },
    nth: when,
  });

/** Reads the connection limit and the read-only flags. A server omits the variables that it does not have. */
export const settingsRequest = sqlRequest({
  title: 'its connection limit and whether it is read-only',
  // The variables from `version` to the end of the list are used only by the commands `changes` and `gate --against`.
  sql: "SHOW GLOBAL VARIABLES WHERE variable_name IN ('max_connections', 'read_only', 'super_read_only', 'innodb_read_only', 'version', 'hostname', 'server_id', 'sql_mode', 'time_zone', 'wait_timeout', 'require_secure_transport', 'port', 'server_uuid', 'server_uid')",
  // The request's key is derived from this former SQL, so that old run records still match.
  asks: {
    sql: "SHOW GLOBAL VARIABLES WHERE variable_name IN ('max_connections', 'read_only', 'super_read_only', 'innodb_read_only')",
    params: [],
  },
});

/** Measures the round trip with the cheapest possible statement. */
export const speedRequest = (nth: number): SqlRequest => sqlRequest({ title: 'how fast it responds', sql: 'SELECT 1 AS one', nth });

/** Sends the cheapest possible statement on a new connection, to measure the login. */
export const loginRequest = (nth: number): SqlRequest =>
  sqlRequest({ title: 'how fast it accepts a connection', sql: 'SELECT 1 AS one', nth, fresh: true });

const TOKEN_LOOKUP = {
  title: 'the tables of a token look-up',
  sql: 'SELECT t.id FROM user_api_tokens t JOIN users u ON u.id = t.user_id LIMIT 1',
};

/** Reads the 2 tables that a node reads to look up a token. */
export const tokenLookupRequest = sqlRequest(TOKEN_LOOKUP);

/** Repeats the token lookup, to see whether its duration varies. */
export const repeatedTokenLookup = (nth: number | string): SqlRequest => sqlRequest({ ...TOKEN_LOOKUP, nth: `again-${nth}` });

/**
 * Tests the write privilege of the nodes' account without changing anything: the statement copies no row, and the session is read-only.
 * MySQL checks the privilege first, so the error shows whether the account has it.
 */
export const nodesWriteRequest = sqlRequest({
  title: "whether the nodes' account may write",
  sql: 'INSERT INTO user_token_usage SELECT * FROM user_token_usage WHERE FALSE',
  account: 'nodes',
});

/** Opens the table without reading a row. The statement waits if another session has locked readers out. */
export const tableRequest = (table: string): SqlRequest =>
  sqlRequest({ title: `whether ${table} can be read`, sql: `SELECT 1 FROM ${table} LIMIT 0` });
