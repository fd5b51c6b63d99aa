import { createConnection } from 'mysql2/promise';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { type Mariadb, startMariadb } from '../../../packages/lab/src/components/stores/mariadb.js';
import { type RedisServer, startRedis } from '../../../packages/lab/src/components/stores/redis.js';
import { type LabWatchdog, startLabWatchdog } from '../../../packages/lab/src/processes/watchdog.js';
import { tcpClient } from './support/tcp-client.js';

let watchdog: LabWatchdog;

beforeAll(async () => {
  watchdog = await startLabWatchdog();
});
afterAll(() => watchdog.release());

const isRefused = async (port: number) => (await tcpClient(port)).error() === 'ECONNREFUSED';

describe('MariaDB', () => {
  let database: Mariadb;

  beforeAll(async () => {
    database = await startMariadb(watchdog, { name: 'db' });
    await database.script(`
      CREATE DATABASE shop; CREATE TABLE shop.items (id INT PRIMARY KEY, name TEXT);
      CREATE USER 'seller'@'%' IDENTIFIED BY 'pw'; GRANT ALL ON shop.* TO 'seller'@'%';`);
  });

  const asSeller = async (database: Mariadb, sql: string) => {
    const connection = await createConnection({ ...database.endpoint, user: 'seller', password: 'pw', connectTimeout: 2_000 });
    try {
      const [rows] = await connection.query({ sql, timeout: 2_000 });
      return rows;
    } finally {
      connection.destroy();
    }
  };

  test('runs parameterised queries as root', async () => {
    expect(await database.root('INSERT INTO shop.items VALUES (?, ?)', [1, "o'clock"])).toEqual([]);
    expect(await database.root('SELECT * FROM shop.items WHERE id = ?', [1])).toEqual([{ id: 1, name: "o'clock" }]);
    await expect(database.root('SELECT * FROM shop.nothing')).rejects.toThrow(/^Failed to query MariaDB db: .*nothing/);
  });

  test('accounts for % can log in over TCP', async () => {
    expect(await asSeller(database, 'SELECT 1 AS one')).toEqual([{ one: 1 }]);
  });

  test('refuses connections while stopped, and restarts with the same port and data', async () => {
    await database.root("REPLACE INTO shop.items VALUES (2, 'kept')");
    const { port } = database.endpoint;
    await database.stop();
    expect(await isRefused(port)).toBe(true);
    await expect(database.root('SELECT 1')).rejects.toThrow(/^Failed to query MariaDB db: connect/);
    await database.start();
    expect(database.endpoint.port).toBe(port);
    expect(await asSeller(database, 'SELECT name FROM shop.items WHERE id = 2')).toEqual([{ name: 'kept' }]);
  });

  test('accepts connections but hangs while frozen, and responds after thawing', async () => {
    database.freeze();
    await expect(asSeller(database, 'SELECT 1 AS one')).rejects.toThrow(/ETIMEDOUT/);
    expect(await isRefused(database.endpoint.port)).toBe(false);
    database.thaw();
    expect(await asSeller(database, 'SELECT 1 AS one')).toEqual([{ one: 1 }]);
  });

  test('two servers share no data or port', async () => {
    const other = await startMariadb(watchdog, { name: 'db-clone' });
    expect(await other.root("SHOW DATABASES LIKE 'shop'")).toEqual([]);
    expect(other.endpoint.port).not.toBe(database.endpoint.port);
    await other.stop();
  });
});

describe('Redis', () => {
  let redis: RedisServer;

  beforeAll(async () => {
    redis = await startRedis(watchdog, { name: 'redis' });
  });

  test('runs commands in the selected database', async () => {
    expect(await redis.command('SET', 'a', '1')).toBe('OK');
    expect(await redis.command('GET', 'a')).toBe('1');
    expect(await redis.commandIn(3, 'GET', 'a')).toBeNull();
    await expect(redis.command('LPUSH', 'a', 'x')).rejects.toThrow(/WRONGTYPE/);
  });

  test('refuses connections while stopped, and restarts with the same port and no keys', async () => {
    await redis.command('SET', 'b', '1');
    const { port } = redis.endpoint;
    await redis.stop();
    expect(await isRefused(port)).toBe(true);
    await expect(redis.command('PING')).rejects.toThrow(/^Failed to send PING to Redis redis: .*ECONNREFUSED/);
    await redis.start();
    expect(redis.endpoint.port).toBe(port);
    expect(await redis.command('GET', 'b')).toBeNull();
  });

  test('hangs while frozen, and responds after thawing', async () => {
    redis.freeze();
    await expect(redis.command('PING')).rejects.toThrow('Failed to send PING to Redis');
    expect(await isRefused(redis.endpoint.port)).toBe(false);
    redis.thaw();
    expect(await redis.command('PING')).toBe('PONG');
  });
});
