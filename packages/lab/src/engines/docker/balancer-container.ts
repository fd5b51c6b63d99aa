import { mkdir, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { LOOPBACK } from 'fake-aisbf/net';
import type { BalancerUpstream } from '../../components/net/balancer.js';
import { startTcpFaultProxy } from '../../components/net/wire.js';
import type { LabBalancer } from '../../model/lab-parts.js';
import { createEditableValue } from '../../support/edits.js';
import { omitUndefined } from '../../support/omit-undefined.js';
import { waitUntil } from '../../support/wait-until.js';
import { type BalancerState, balancerPrograms } from './balancer-config.js';
import { type LabContainer, startContainer } from './container.js';
import type { ContainerContext } from './container-context.js';
import type { LabImages } from './images.js';

export interface BalancerContainerOptions {
  readonly image: LabImages['balancer'];
  readonly upstreams: readonly BalancerUpstream[];
  readonly header?: string;
}

export interface BalancerContainer extends LabBalancer {
  readonly container: LabContainer;
  eject(on: boolean): void;
  retry(on: boolean): void;
  close(): Promise<void>;
}

const READY_TIMEOUT_MS = 30_000;
const SIGNAL_INTERVAL_MS = 2000;

/** Each version (generation) of the configuration listens on its own port. An open port therefore proves that this version is loaded. */
const portOf = (generation: number): number => 10_000 + generation;
const FIRST_GENERATION = 1;

/**
 * Starts nginx or HAProxy in a container, behind a TCP proxy with a stable port. The proxy holds requests during a reload, so a change
 * applies to every request that is sent after it.
 */
export async function startBalancerContainer(context: ContainerContext, options: BalancerContainerOptions): Promise<BalancerContainer> {
  const program = balancerPrograms[options.image.role];
  const labFolder = context.watchdog.dir;
  const sharedNetwork = context.front;
  const folder = path.join(labFolder, 'balancer');
  const file = path.join(folder, program.file);
  let state: BalancerState = {
    upstreams: options.upstreams,
    dropped: [],
    buffering: false,
    ejecting: false,
    retrying: false,
    ownPort: portOf(FIRST_GENERATION),
    ...omitUndefined({ header: options.header }),
  };
  const isLoaded = (host: string, version: number): Promise<boolean> => context.link.isListening({ host, port: portOf(version) });
  await mkdir(folder, { recursive: true });
  await writeFile(file, program.render(state));
  const container = await startContainer(labFolder, {
    part: 'balancer',
    image: options.image.image,
    networks: [sharedNetwork],
    command: program.command,
    copies: [{ path: folder, at: program.folder }],
    ports: [80],
    user: 'root',
    readyTimeoutMs: READY_TIMEOUT_MS,
    ready: (starting) => isLoaded(starting.addressIn(sharedNetwork), FIRST_GENERATION),
  });
  let generation = FIRST_GENERATION;
  const currentEndpoint = await context.link.reach(() => ({ host: container.addressIn(sharedNetwork), port: portOf(generation) }));
  const proxy = await startTcpFaultProxy({ name: 'client->balancer', to: currentEndpoint() });

  let pendingReloads = 0;
  let reloadFailed = false;
  let reloadQueue = Promise.resolve();
  async function reload(text: string, targetGeneration: number): Promise<void> {
    await container.writeFile(`${program.folder}/${program.file}`, text);
    const startMs = Date.now();
    // The signal is repeated, because a balancer that is still busy with the previous reload may miss it.
    let signalsSent = 0;
    const signalUnlessLoaded = async (): Promise<boolean> => {
      if (await isLoaded(container.addressIn(sharedNetwork), targetGeneration)) return true;
      if (Date.now() - startMs >= signalsSent * SIGNAL_INTERVAL_MS) {
        await container.signal(program.reload);
        signalsSent += 1;
      }
      return false;
    };
    await waitUntil(signalUnlessLoaded, {
      timeoutMs: READY_TIMEOUT_MS,
      intervalMs: 10,
      timeoutError: () =>
        new Error(`Failed to reload the balancer: it still uses its old configuration. Please look at its log:\n${container.logTail()}`),
    });
  }
  function change(changes: Partial<BalancerState>): void {
    generation += 1;
    const newGeneration = generation;
    state = { ...state, ...changes, ownPort: portOf(newGeneration) };
    const text = program.render(state);
    pendingReloads += 1;
    proxy.blackhole();
    // Open connections belong to the old configuration and are reset. New ones wait for the reload.
    proxy.retarget(currentEndpoint());
    reloadQueue = reloadQueue
      .then(() => reload(text, newGeneration))
      .catch((error: unknown) => {
        // No caller awaits a change, so the failure becomes a warning. Connections are then reset rather than served with outdated settings.
        process.emitWarning(error instanceof Error ? error : new Error(String(error)));
        reloadFailed = true;
      });
    reloadQueue = reloadQueue.finally(() => {
      pendingReloads -= 1;
      if (pendingReloads > 0) return;
      void proxy.revert();
      if (reloadFailed) proxy.reset();
    });
  }

  return {
    container,
    url: `http://${LOOPBACK}:${proxy.port}`,
    upstreams: createEditableValue(options.upstreams, (upstreams) => change({ upstreams })),
    dropRequestHeader: (name, on = true) =>
      change({ dropped: [...state.dropped.filter((other) => other !== name), ...(on ? [name] : [])] }),
    bufferResponses: (buffering) => change({ buffering }),
    interpose() {
      throw new Error('Failed to add a middleware to the balancer: its container does not support that. Please use --engine native.');
    },
    intercept: (interceptor) => proxy.intercept(interceptor),
    async checkHealth() {
      throw new Error('Failed to start health checks: the balancer in a container does not support them. Please use --engine native.');
    },
    eject: (ejecting) => change({ ejecting }),
    retry: (retrying) => change({ retrying }),
    async close() {
      await proxy.close();
      await reloadQueue;
    },
  };
}
