import type { Mariadb } from '../../components/stores/mariadb.js';

/** One line of MySQL's general log. */
export interface Statement {
  readonly account: string;
  /** The client's address. Each node of the lab connects from a different one, unless loopback has only one. */
  readonly host: string;
  readonly sql: string;
}

/** Returns the statements that MySQL receives while `during` runs. It enables the general log for that time only. */
export async function watchMysql(server: Mariadb, during: () => Promise<unknown>): Promise<readonly Statement[]> {
  await server.root("SET GLOBAL log_output = 'TABLE'");
  await server.root('TRUNCATE TABLE mysql.general_log');
  await server.root('SET GLOBAL general_log = 1');
  try {
    await during();
  } finally {
    await server.root('SET GLOBAL general_log = 0');
  }
  const rows = await server.root(
    'SELECT CONVERT(user_host USING utf8mb4) AS userHost, CONVERT(argument USING utf8mb4) AS sqlText FROM mysql.general_log',
  );
  const statements = rows.map(({ userHost, sqlText }) => toStatement(String(userHost ?? ''), String(sqlText ?? '')));
  return statements.filter((statement) => statement !== undefined);
}

/**
 * Converts a row of the log. `userHost` looks like `ACCOUNT[ACCOUNT] @  [127.0.1.2]`; for any other form the result is undefined.
 * The account is read from the first brackets, because a row that records a login has no name before the brackets.
 */
function toStatement(userHost: string, sql: string): Statement | undefined {
  const { account, host } = /^.*\[(?<account>.*)\] @ .*\[(?<host>.*)\]/.exec(userHost)?.groups ?? {};
  return account === undefined || host === undefined ? undefined : { account, host, sql };
}
