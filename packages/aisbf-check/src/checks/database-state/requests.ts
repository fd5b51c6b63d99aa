import type { SqlRequest } from '../../model/probe-request.js';
import { sqlRequest } from '../probes/sql.js';

/** Open connections, and what the server refused or ended since it started. Any account may read it. */
export const connectionsRequest = (when: 'first' | 'last'): SqlRequest =>
  sqlRequest({
    title: `its connections, ${when} reading`,
    sql: "SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'Connection_errors_max_connections', 'Uptime', 'Com_kill', 'Max_statement_time_exceeded', 'Max_execution_time_exceeded')",
    asks: { sql: "SHOW GLOBAL STATUS WHERE variable_name IN ('Threads_connected', 'Connection_errors_max_connections')", params: [] },
    nth: when,
  });

/** How many connections it accepts, and whether it takes writes. Names that a server does not have are left out of its answer. */
export const settingsRequest = sqlRequest({
  title: 'its connection limit and whether it is read-only',
  // From `version` on, only `changes` and `gate --against` read them.
  sql: "SHOW GLOBAL VARIABLES WHERE variable_name IN ('max_connections', 'read_only', 'super_read_only', 'innodb_read_only', 'version', 'hostname', 'server_id', 'sql_mode', 'time_zone', 'wait_timeout', 'require_secure_transport', 'port', 'server_uuid', 'server_uid')",
  asks: {
    sql: "SHOW GLOBAL VARIABLES WHERE variable_name IN ('max_connections', 'read_only', 'super_read_only', 'innodb_read_only')",
    params: [],
  },
});

/** The least that a server can be asked for. */
export const speedRequest = (nth: number): SqlRequest => sqlRequest({ title: 'how fast it responds', sql: 'SELECT 1 AS one', nth });

/** The same on a new connection. */
export const loginRequest = (nth: number): SqlRequest =>
  sqlRequest({ title: 'how fast it accepts a connection', sql: 'SELECT 1 AS one', nth, fresh: true });

const LOOK_UP = {
  title: 'the tables of a token look-up',
  sql: 'SELECT t.id FROM user_api_tokens t JOIN users u ON u.id = t.user_id LIMIT 1',
};

/** The two tables that a node reads to look up a token. */
export const lookUpRequest = sqlRequest(LOOK_UP);

/** The same again, to see whether it takes as long each time. */
export const lookUpAgain = (nth: number | string): SqlRequest => sqlRequest({ ...LOOK_UP, nth: `again-${nth}` });

/**
 * Copies no row at all, and the session is read-only besides: MySQL looks at the right to write first, and refuses it for the session if the right is
 * there. So nothing can change.
 */
export const nodesWriteRequest = sqlRequest({
  title: "whether the nodes' account may write",
  sql: 'INSERT INTO user_token_usage SELECT * FROM user_token_usage WHERE FALSE',
  account: 'nodes',
});

/** Opens the table and reads no row: it waits if somebody keeps readers out. */
export const tableRequest = (table: string): SqlRequest =>
  sqlRequest({ title: `whether ${table} can be read`, sql: `SELECT 1 FROM ${table} LIMIT 0` });
