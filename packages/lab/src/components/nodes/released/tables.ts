import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import process from 'node:process';
import { holdPort } from 'fake-aisbf/net';
import { buildSetup } from '../../../generated-files/build-setup.js';
import type { NodeSetup } from '../../../generated-files/node-files.js';
import { sqlStringLiteral } from '../../../generated-files/seed-sql.js';
import { writeHome } from '../../../generated-files/write-home.js';
import type { LabChildProcess } from '../../../processes/child.js';
import type { LabWatchdog } from '../../../processes/watchdog.js';
import { safeName } from '../../../support/safe-name.js';
import type { LabSpec } from '../../../topology/spec.js';
import type { Mariadb } from '../../stores/mariadb.js';
import type { NodeStart } from '../node-kind.js';
import { dumpSchema } from './dump-schema.js';
import { places } from './places.js';

export interface TablesOptions {
  readonly spec: LabSpec;
  /** A running server, on which a temporary schema is created. */
  readonly server: Mariadb;
  readonly watchdog: LabWatchdog;
  readonly start: (node: NodeStart) => Promise<LabChildProcess>;
}

const SCHEMA = 'aisbf_first_start';
/** Increase it when the content or format of the cached SQL changes. */
const CACHE_FORMAT_VERSION = 1;
/** Releases since at least 0.99.82 have 54 tables. Far fewer means that the node failed partway. */
const MIN_TABLES = 50;

/** Turns off the node's use of Redis, because this node only has to create tables. */
function withoutRedis(setup: NodeSetup): NodeSetup {
  const { cache, response_cache } = setup.aisbf;
  return {
    ...setup,
    aisbf: { ...setup.aisbf, cache: { ...cache, type: 'sqlite' }, response_cache: { ...response_cache, backend: 'memory' } },
  };
}

/**
 * Starts a single node on an empty schema, and dumps the tables that the node creates.
 * One node does this alone, because several nodes would race to create AISBF's encryption key.
 */
export async function dumpFirstStart({ spec, server, watchdog, start }: TablesOptions): Promise<string> {
  const password = randomBytes(16).toString('hex');
  const account = `${sqlStringLiteral(SCHEMA)}@'%'`;
  await server.script(`CREATE DATABASE ${SCHEMA}; CREATE USER ${account} IDENTIFIED BY ${sqlStringLiteral(password)};
    GRANT ALL ON ${SCHEMA}.* TO ${account}`);
  const reservation = await holdPort();
  const home = join(watchdog.dir, 'nodes', 'first-start');
  const { contract, release } = spec;
  const setup = buildSetup(spec, spec.staging, {
    folder: `${home}/.aisbf`,
    port: reservation.port,
    mysql: server.endpoint,
    // This address is a placeholder: `withoutRedis` turns Redis off below.
    redis: server.endpoint,
    mysqlPassword: password,
    globalTokens: [],
    dashboardPassword: password,
  });
  const database = { ...setup.aisbf.database, mysql_user: SCHEMA, mysql_database: SCHEMA };
  await writeHome(home, withoutRedis({ ...setup, aisbf: { ...setup.aisbf, database } }), password);
  const node = await start({
    id: 'first-start',
    home,
    port: reservation.port,
    contract,
    release,
    quirks: [],
    // This port is closed, so the node reaches no provider.
    proxy: 'http://127.0.0.1:9',
    watchdog,
  });
  await node.stop();
  reservation.release();
  const { sql, count } = await dumpSchema(server, SCHEMA);
  if (count < MIN_TABLES) {
    throw new Error(
      `Failed to make the tables of AISBF ${spec.release}: its first node made ${count}. Please read its log:\n${node.logTail()}`,
    );
  }
  await server.script(`DROP DATABASE ${SCHEMA}; DROP USER ${account}`);
  return sql;
}

/**
 * The result is cached for each release and database server version.
 * @throws if the node does not start or creates too few tables
 */
export async function cachedTables(options: TablesOptions): Promise<string> {
  const [row] = await options.server.root('SELECT VERSION() AS version');
  const serverVersion = String(row?.['version']).replaceAll(/[^\w.-]/g, '_');
  const { cache } = places();
  const cacheFile = join(cache, `tables-${CACHE_FORMAT_VERSION}-${safeName(options.spec.release)}-${serverVersion}.sql`);
  if (existsSync(cacheFile)) return readFile(cacheFile, 'utf8');
  const sql = await dumpFirstStart(options);
  await mkdir(cache, { recursive: true });
  const draft = `${cacheFile}.${process.pid}`;
  await writeFile(draft, sql, { mode: 0o600 });
  await rename(draft, cacheFile);
  return sql;
}
