import { mkdtemp, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { holdPort, LOOPBACK } from 'fake-aisbf/net';
import { acceptsConnections } from '../../components/net/tcp.js';
import { startChild } from '../../processes/child.js';
import { type ProgramName, programPath } from '../programs.js';
import type { VariationContext } from '../variation.js';

export interface Upstream {
  readonly name: string;
  /** `host:port`. */
  readonly address: string;
  readonly port: number;
  /** True for the last server of the list, which some configurations treat specially, for example as a backup. */
  readonly isLast: boolean;
}

/** The addresses and paths of one proxy instance, from which its configuration is generated. */
export interface ProxyInstance {
  /** `host:port`, always on loopback. */
  readonly listen: string;
  readonly folder: string;
  readonly file: string;
  readonly binary: string;
  readonly upstreams: readonly Upstream[];
}

/** A real proxy with its configuration. It runs in the foreground and writes only below its folder. */
export interface ProxyConfig {
  readonly program: ProgramName;
  readonly fileName: string;
  /** Whether the proxy's response header identifies the upstream by name or by address. Undefined if it adds no such header. */
  readonly identifiesUpstreamBy?: 'name' | 'address' | undefined;
  /** Returns the content of the configuration file. */
  text(instance: ProxyInstance): string;
  args(instance: ProxyInstance): readonly string[];
  /** Returns whether the proxy can serve. By default it is ready as soon as it listens. */
  isReady?(instance: ProxyInstance): Promise<boolean>;
}

export const upstreamAt = (name: string, port: number, isLast = true): Upstream => ({ name, port, address: `${LOOPBACK}:${port}`, isLast });

/** Proxies close idle connections after this time. Nodes close them after 5 s, and a proxy that waits longer returns sporadic 502s. */
export const IDLE_SECONDS = 2;

const READY_TIMEOUT_MS = 60_000;

/** The proxy stops when the variation is reverted. */
export async function startProxy({ lab, onRevert }: VariationContext, config: ProxyConfig, upstreams: readonly Upstream[]) {
  const { watchdog } = lab.internals;
  const binary = programPath(config.program);
  const { port, release } = await holdPort();
  watchdog.onRelease(release);
  const folder = await mkdtemp(join(watchdog.dir, `${config.program}-`));
  const instance = { listen: `${LOOPBACK}:${port}`, folder, file: join(folder, config.fileName), binary, upstreams };
  await writeFile(instance.file, `${config.text(instance)}\n`);
  const start = () =>
    startChild({
      name: `${config.program}-${port}`,
      command: binary,
      args: config.args(instance),
      env: { PATH: process.env['PATH'], HOME: folder },
      cwd: folder,
      watchdog,
      ready: () => config.isReady?.(instance) ?? acceptsConnections({ host: LOOPBACK, port }),
      readyTimeoutMs: READY_TIMEOUT_MS,
    });
  let child = await start();
  onRevert(() => child.stop());
  return {
    address: instance.listen,
    port,
    async restart(): Promise<void> {
      await child.kill();
      child = await start();
    },
  };
}
