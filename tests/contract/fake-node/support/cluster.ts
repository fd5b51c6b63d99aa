import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import process from 'node:process';
import { request } from 'undici';
import { holdPort } from '../../../../packages/fake-aisbf/src/net/port-hold.js';
import { schemaSql } from '../../../../packages/fake-aisbf/src/node/schema-sql.js';
import { type Mariadb, startMariadb } from '../../../../packages/lab/src/components/stores/mariadb.js';
import { type RedisServer, startRedis } from '../../../../packages/lab/src/components/stores/redis.js';
import { startChild } from '../../../../packages/lab/src/processes/child.js';
import { fakeAisbfScriptPath } from '../../../../packages/lab/src/processes/package-files.js';
import { startLabWatchdog } from '../../../../packages/lab/src/processes/watchdog.js';
import { type FileOptions, writeFiles } from './files.js';
import { seedSql } from './seed.js';
import { startTestUpstream, type TestUpstream } from './upstream.js';

/** An address that refuses connections: port 9 needs privileges and is unused. */
export const deadAddress = '127.0.0.1:9';

export interface NodeOptions extends Pick<FileOptions, 'authEnabled' | 'aisbf' | 'cooldownSeconds'> {
  /** Each name has its own home folder. */
  readonly name?: string;
  /** If true, the node starts with the existing files in its home folder. */
  readonly keepHome?: boolean;
  readonly args?: readonly string[];
  readonly env?: Readonly<Record<string, string>>;
}

export interface RunningNode {
  readonly url: string;
  readonly home: string;
  /** Everything the node has written to stderr. */
  log(): string;
  stop(): Promise<void>;
}

/** Stores, upstreams and the fake nodes that a test starts. All except the upstreams are separate processes. */
export interface TestCluster {
  readonly mysql: Mariadb;
  readonly redis: RedisServer;
  readonly upstreams: readonly [TestUpstream, TestUpstream, TestUpstream];
  /** Starts a node that uses these stores, with a new home folder. */
  startNode(options?: NodeOptions): Promise<RunningNode>;
  /** Empties Redis and resets the upstreams' counters. */
  reset(): Promise<void>;
  stop(): Promise<void>;
}

const database = 'aisbf_prod';

export async function startTestCluster(): Promise<TestCluster> {
  const watchdog = await startLabWatchdog();
  const [mysql, redis, ...upstreams] = await Promise.all([
    startMariadb(watchdog, { name: 'mariadb' }),
    startRedis(watchdog, { name: 'redis' }),
    startTestUpstream('s1'),
    startTestUpstream('s2'),
    startTestUpstream('s3'),
  ]);
  const [one, two, three] = upstreams;
  await mysql.script(
    `CREATE DATABASE ${database}; CREATE USER 'aisbf'@'%' IDENTIFIED BY 'pw'; GRANT ALL ON ${database}.* TO 'aisbf'@'%'; USE ${database};
     ${schemaSql('aisbf-0.99')}${seedSql(one.address, two.address, deadAddress)};`,
  );
  let starts = 0;
  return {
    mysql,
    redis,
    upstreams,
    async startNode({ name = 'node', keepHome = false, args = [], env = {}, ...files } = {}) {
      const home = join(watchdog.dir, name);
      if (!keepHome) {
        await rm(home, { recursive: true, force: true });
        const addresses = [one.address, two.address, three.address] as const;
        const stores = { mysql: { port: mysql.endpoint.port, database }, redisPort: redis.endpoint.port };
        await writeFiles({ home, upstreams: addresses, ...stores, ...files });
      }
      // The port is held, because another process could otherwise take it before the node listens.
      const held = await holdPort();
      const url = `http://127.0.0.1:${held.port}`;
      starts += 1;
      try {
        const child = await startChild({
          // Each start has a log of its own.
          name: `${name}-${starts}`,
          command: process.execPath,
          args: [fakeAisbfScriptPath('node/main.js'), '--port', String(held.port), ...args],
          env: { PATH: process.env['PATH'], HOME: home, ...env },
          watchdog,
          ready: async () => (await request(`${url}/`)).statusCode === 200,
          readyTimeoutMs: 20_000,
        });
        return { url, home, log: () => child.logTail(10_000), stop: () => child.stop() };
      } finally {
        held.release();
      }
    },
    async reset() {
      await redis.command('FLUSHALL');
      for (const upstream of upstreams) upstream.reset();
    },
    async stop() {
      await Promise.all(upstreams.map((upstream) => upstream.close()));
      await watchdog.release();
    },
  };
}
