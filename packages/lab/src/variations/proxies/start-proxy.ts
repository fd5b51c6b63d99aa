import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { holdPort, LOOPBACK } from 'fake-aisbf/net';
import { listens } from '../../faults/observe/tcp.js';
import { startChild } from '../../process/child.js';
import { type ProgramName, programPath } from '../programs.js';
import type { Site } from '../variation.js';

export interface Upstream {
  readonly name: string;
  /** `host:port`. */
  readonly address: string;
  readonly port: number;
  readonly isLast: boolean;
}

/** What a configuration is written for. */
export interface Placement {
  /** `host:port`, always on loopback. */
  readonly listen: string;
  readonly folder: string;
  /** The configuration file. */
  readonly file: string;
  readonly binary: string;
  readonly upstreams: readonly Upstream[];
}

/** A real proxy with its configuration. It runs in the foreground and writes only below its folder. */
export interface ProxyConfig {
  readonly program: ProgramName;
  readonly fileName: string;
  /** What its response header says of the upstream; left out: it has none. */
  readonly names?: 'name' | 'address' | undefined;
  text(at: Placement): string;
  args(at: Placement): readonly string[];
  /** Left out: as soon as it listens. */
  isReady?(at: Placement): Promise<boolean>;
}

export const upstreamAt = (name: string, port: number, isLast = true): Upstream => ({ name, port, address: `${LOOPBACK}:${port}`, isLast });

/** Nodes close idle connections after 5 s. A proxy that keeps them longer returns 502 at times, which is a fault. */
export const IDLE_SECONDS = 2;

const READY_TIMEOUT_MS = 60_000;

/** Starts a proxy that ends with the variation. */
export async function startProxy({ lab, onRevert }: Site, config: ProxyConfig, upstreams: readonly Upstream[]) {
  const { warden } = lab.internals;
  const binary = programPath(config.program);
  const { port, release } = await holdPort();
  warden.onRelease(release);
  const folder = await mkdtemp(join(warden.dir, `${config.program}-`));
  const at = { listen: `${LOOPBACK}:${port}`, folder, file: join(folder, config.fileName), binary, upstreams };
  await writeFile(at.file, `${config.text(at)}\n`);
  const start = () =>
    startChild({
      name: `${config.program}-${port}`,
      command: binary,
      args: config.args(at),
      env: { PATH: process.env['PATH'], HOME: folder },
      cwd: folder,
      warden,
      ready: () => config.isReady?.(at) ?? listens({ host: LOOPBACK, port }),
      readyTimeoutMs: READY_TIMEOUT_MS,
    });
  let child = await start();
  onRevert(() => child.stop());
  return {
    address: at.listen,
    port,
    async restart(): Promise<void> {
      await child.kill();
      child = await start();
    },
  };
}
