import { join } from 'node:path';
import { runChecks } from 'aisbf-check';
import { Secret } from 'aisbf-check/runs';
import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, expect, test, vi } from 'vitest';
import { z } from 'zod';
import { LockedTables } from '../../packages/aisbf-check/src/runner/transports/stores/locked-tables.js';
import { MysqlAccount } from '../../packages/aisbf-check/src/runner/transports/stores/mysql-account.js';
import { classifyStoreError } from '../../packages/aisbf-check/src/runner/transports/stores/store-outcome.js';
import { StoreReachability } from '../../packages/aisbf-check/src/runner/transports/stores/store-reachability.js';
import { startFakeProxysql } from '../../packages/lab/src/components/net/fake-proxysql.js';
import { aWorkspace } from '../cli/command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../cli/tiny-node.js';
import { type Stores, startStores } from './support/stores.js';

let stores: Stores;
beforeAll(async () => {
  stores = await startStores();
});
afterAll(async () => {
  await stores?.[Symbol.asyncDispose]();
});

const reader = (): MysqlAccount => new MysqlAccount(stores.mysqlTarget.url, true, 5_000, new StoreReachability(), new LockedTables());
const classOf = (work: Promise<unknown>): Promise<string> => work.then(() => 'answered', classifyStoreError);

/** Whether the server still has the connection whose id is in these rows. */
async function isConnected(rows: unknown): Promise<boolean> {
  const [{ id }] = z.tuple([z.object({ id: z.coerce.number() })]).parse(rows);
  const other = await createConnection(stores.mysqlTarget.url.reveal());
  try {
    const [found] = await other.query('SELECT id FROM information_schema.processlist WHERE id = ?', [id]);
    return Array.isArray(found) && found.length > 0;
  } finally {
    await other.end();
  }
}

test('an idle connection that the server closed is reopened silently', async () => {
  await stores.mariadb.script('SET GLOBAL wait_timeout = 1');
  const account = reader();
  try {
    const { result } = await account.query('SELECT CONNECTION_ID() AS id', []);
    // Only that connection has the short time-out: the next one stays, however late it is used.
    await stores.mariadb.script('SET GLOBAL wait_timeout = 28800');
    await expect.poll(() => isConnected(result)).toBe(false);
    expect(await account.query('SELECT 1 AS one', [])).toMatchObject({ result: [{ one: 1 }], connectMs: expect.any(Number) });
    expect((await account.query('SELECT 1', [])).connectMs).toBeUndefined();
  } finally {
    account.close();
    await stores.mariadb.script('SET GLOBAL wait_timeout = 28800');
  }
});

test('a stall that delays the ping of an idle connection counts as the duration of the statement', async () => {
  const account = reader();
  let skippedMs = 0;
  const realNow = performance.now.bind(performance);
  const clock = vi.spyOn(performance, 'now').mockImplementation(() => realNow() + skippedMs);
  try {
    await account.query('SELECT 1', []);
    skippedMs += 1000;
    const statement = account.query('SELECT 1', []);
    // By the next tick the ping has been sent, and its answer cannot have been read. So the clock jumps while the ping waits.
    await new Promise((resolve) => process.nextTick(resolve));
    skippedMs += 60_000;
    expect((await statement).tookMs).toBeGreaterThanOrEqual(60_000);
  } finally {
    clock.mockRestore();
    account.close();
  }
});

test('a locked table is reported within seconds and then at once, while other tables are still read', async () => {
  const other = await createConnection(stores.mysqlTarget.url.reveal());
  const account = reader();
  try {
    await other.query('LOCK TABLES tokens WRITE');
    expect(await classOf(account.query('SELECT 1 FROM tokens LIMIT 0', []))).toBe('store-locked');
    expect(await classOf(account.query('SELECT 1 FROM rows_of_use LIMIT 0', []))).toBe('answered');
    // The server would respond now: the statement is not sent, so it cannot wait.
    await other.query('UNLOCK TABLES');
    expect(await classOf(account.query('SELECT id FROM tokens', []))).toBe('store-locked');
  } finally {
    account.close();
    other.destroy();
  }
});

test('too many connections are reported as a limit, not an outage', async () => {
  await stores.mariadb.script("ALTER USER 'tester'@'%' WITH MAX_USER_CONNECTIONS 1");
  const [first, second] = [reader(), reader()];
  try {
    await first.query('SELECT 1', []);
    expect(await classOf(second.query('SELECT 1', []))).toBe('store-connection-limit');
  } finally {
    first.close();
    second.close();
    await stores.mariadb.script("ALTER USER 'tester'@'%' WITH MAX_USER_CONNECTIONS 0");
  }
});

test('others see a row at once although the server begins sessions without autocommit', async () => {
  await stores.mariadb.script('SET GLOBAL autocommit = 0');
  const account = new MysqlAccount(stores.mysqlTarget.url, false, 5_000, new StoreReachability(), new LockedTables());
  try {
    await account.query("INSERT INTO rows_of_use (token) VALUES ('committed')", []);
    expect(await stores.mariadb.root("SELECT token FROM shop.rows_of_use WHERE token = 'committed'")).toHaveLength(1);
  } finally {
    account.close();
    await stores.mariadb.script('SET GLOBAL autocommit = 1');
  }
});

const urlOver = (socket: string): string => `${stores.mysqlTarget.url.reveal()}?socketPath=${encodeURIComponent(socket)}`;

test('a statement succeeds after a fake ProxySQL has bound every idle connection to the writers', async () => {
  await using place = await aWorkspace();
  const socket = join(place.folder, 'proxy');
  using _proxy = await startFakeProxysql(socket, stores.mariadb.endpoint);
  const account = new MysqlAccount(new Secret('URL', urlOver(socket)), true, 5_000, new StoreReachability(), new LockedTables());
  await Promise.all([1, 2, 3].map(() => account.query('SHOW TABLES', [])));
  expect(await account.query('SELECT 1 AS one', [])).toMatchObject({ result: [{ one: 1 }] });
  account.close();
});

test('a fake ProxySQL without servers is named as that, not as missing columns', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  const socket = join(place.folder, 'proxy');
  using _proxy = await startFakeProxysql(socket, stores.mariadb.endpoint, { hasServers: false });
  const file = await place.write('c.yaml', `${tinyClusterFile([node])}mysql: { url: "\${URL}" }\n`);
  const { document } = await runChecks({ cluster: join(place.folder, file), env: { TINY_TOKEN, URL: urlOver(socket) } });
  expect(document.findings.filter(({ severity }) => severity !== 'warning')).toMatchObject([
    { id: 'database-unreachable', firstCheck: expect.stringContaining('runtime_mysql_servers') },
  ]);
});
