import type { Mariadb } from '../../stores/mariadb.js';

/** One line of MySQL's general log. */
export interface Statement {
  /** The account that sent the statement. */
  readonly account: string;
  /** The client's address. Each node of the lab connects from a different one. */
  readonly host: string;
  /** The SQL text. */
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
    'SELECT CONVERT(user_host USING utf8mb4) AS who, CONVERT(argument USING utf8mb4) AS said FROM mysql.general_log',
  );
  return rows.flatMap(({ who, said }) => toStatement(String(who ?? ''), String(said ?? '')));
}

/** Parses a `user_host` value such as `name[name] @  [127.0.1.2]`. During a login, the account appears only in the brackets. */
function toStatement(userHost: string, said: string): Statement[] {
  const match = /^(.*)\[(.*)\] @ .*\[(.*)\]/.exec(userHost);
  const [, , account, host] = match ?? [];
  return account === undefined || host === undefined ? [] : [{ account, host, sql: said }];
}
