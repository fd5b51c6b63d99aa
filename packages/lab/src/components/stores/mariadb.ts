import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { holdPort, LOOPBACK } from 'fake-aisbf/net';
import { startChild } from '../../processes/child.js';
import type { LabWatchdog } from '../../processes/watchdog.js';
import { safeName } from '../../support/safe-name.js';
import type { Endpoint } from '../net/endpoint.js';
import { copyTemplate, mysqlDataTemplate } from './data-template.js';
import { findMysqlProgram } from './mysql-program.js';
import { queryAsRoot } from './mysql-root.js';
import type { Row, SqlParameter } from './row.js';

export type { Row, SqlParameter } from './row.js';

export interface MariadbOptions {
  readonly name: string;
  /** The default is a free port. */
  readonly port?: number;
  /** The path of the server program. By default the installed one is used. */
  readonly program?: string | undefined;
  /** Further arguments of the server. */
  readonly args?: readonly string[];
}

/** A running MariaDB or MySQL server of the lab. */
export interface Mariadb {
  readonly endpoint: Endpoint;
  /** Runs one statement as root and returns its rows, if any. */
  root(sql: string, params?: readonly SqlParameter[]): Promise<readonly Row[]>;
  /** Runs several statements as root. */
  script(sql: string): Promise<void>;
  stop(): Promise<void>;
  /** Starts the stopped server again, with the same port and data. */
  start(): Promise<void>;
  /** Suspends the server until {@link thaw} is called. */
  freeze(): void | Promise<void>;
  thaw(): void | Promise<void>;
}

const READY_TIMEOUT_MS = 30_000;

/**
 * Starts a database server on loopback with its own data folder. It does not resolve host names, so accounts must be created for `'%'`.
 * @param watchdog owns the lab's folder, and kills the server when the lab ends
 * @throws if no server program is installed, or if the server does not start
 */
export async function startMariadb(watchdog: LabWatchdog, options: MariadbOptions): Promise<Mariadb> {
  const { name } = options;
  const program = await findMysqlProgram(options.program);
  // The port stays reserved until the lab ends, so that the server can be restarted on it.
  const reservedPort = await holdPort(options.port);
  watchdog.onRelease(reservedPort.release);
  const folder = join(watchdog.dir, safeName(name));
  const dataDir = join(folder, 'data');
  const socketPath = join(folder, 's.sock');
  await mkdir(join(folder, 'tmp'), { recursive: true });
  await copyTemplate(await mysqlDataTemplate(program, watchdog.dir), dataDir);

  const { root, script, ping } = queryAsRoot(name, () => ({ socketPath }));
  const startServer = () =>
    startChild({
      name,
      command: program.server,
      args: [
        '--no-defaults',
        `--datadir=${dataDir}`,
        `--port=${reservedPort.port}`,
        `--bind-address=${LOOPBACK}`,
        `--socket=${socketPath}`,
        `--pid-file=${join(folder, 'pid')}`,
        `--tmpdir=${join(folder, 'tmp')}`,
        '--skip-name-resolve',
        '--innodb-buffer-pool-size=32M',
        '--innodb-flush-log-at-trx-commit=0',
        ...program.serverArgs,
        ...(options.args ?? []),
      ],
      // A TMPDIR or MYSQL_HOME of the caller must not leak into the server.
      env: { PATH: process.env['PATH'], LC_ALL: 'C' },
      cwd: folder,
      watchdog,
      ready: ping,
      readyTimeoutMs: READY_TIMEOUT_MS,
    });

  let server = await startServer();
  return {
    endpoint: { host: LOOPBACK, port: reservedPort.port },
    root,
    script,
    stop: () => server.stop(),
    async start() {
      if (!server.alive()) server = await startServer();
    },
    freeze: () => server.freeze(),
    thaw: () => server.thaw(),
  };
}
