import { stat } from 'node:fs/promises';
import { noop } from 'es-toolkit';
import { withoutMsw } from 'fake-aisbf/net';
import type { StartedTestContainer } from 'testcontainers';
import { LabNotStarted } from '../../support/errors.js';
import { runtimeClient } from './connect.js';
import type { ContainerPlan } from './container-plan.js';
import { dockerLabelsFor, dockerNameFor } from './labels.js';
import { readLastLines } from './last-lines.js';
import { LogTailBuffer } from './log-ring.js';
import type { LabNetwork } from './networks.js';
import { exposedAddresses, loopbackBindings } from './published-ports.js';
import { toWaitStrategy } from './ready-when.js';
import { untilReady } from './until-ready.js';

/** A container of the lab. Addresses and published ports may change whenever it starts. */
export interface LabContainer {
  readonly id: string;
  readonly name: string;
  alive(): boolean;
  logTail(lines?: number): string;
  /** Reads the whole log from the engine, which puts a binary header before each line. */
  rawLog(): Promise<string>;
  /** Returns the container's IP address in a network, or the last known one if it has stopped. Throws if it never had one. */
  addressIn(network: LabNetwork): string;
  /** Returns false if the container exited before its address could be read. */
  hasAddressIn(network: LabNetwork): boolean;
  published(port: number): number;
  /** Sends SIGKILL and waits until the container has exited. */
  kill(): Promise<void>;
  signal(name: string): Promise<void>;
  pause(): Promise<void>;
  unpause(): Promise<void>;
  /** Sends SIGTERM, and SIGKILL after 5 s. */
  stop(): Promise<void>;
  /** Starts the stopped container again with its files intact, and waits until it is ready. */
  start(): Promise<void>;
  networks(): Promise<readonly string[]>;
  /** Disconnects the container from a network. Open connections hang, and its published ports may change. */
  leave(network: LabNetwork): Promise<void>;
  /** Reconnects the container to a network. It keeps its names, but its address may change. */
  join(network: LabNetwork): Promise<void>;
  refresh(): Promise<void>;
  remove(): Promise<void>;
  writeFile(path: string, text: string): Promise<void>;
  exec(command: readonly string[]): Promise<{ readonly code: number; readonly output: string }>;
}

const GRACE_SECONDS = 5;
const UNKNOWN_EXIT_CODE = -1;
const MB_PER_GB = 1024;

const aliasesOf = ({ part, hostname }: ContainerPlan): string[] => (hostname === undefined ? [part] : [part, hostname]);

/** @throws if the container exits or is not ready in time. The error quotes the end of the log, and the container is removed. */
export async function startContainer(folder: string, plan: ContainerPlan): Promise<LabContainer> {
  const [client, { GenericContainer }] = await Promise.all([runtimeClient(), import('testcontainers')]);
  const docker = client.container.dockerode;
  const [firstNetwork, ...otherNetworks] = plan.networks;
  if (firstNetwork === undefined) throw new Error(`Failed to start ${plan.part}: it has no network. Please report this.`);
  const log = new LogTailBuffer();
  const ports = plan.ends === true ? [] : plan.ports;
  const state = { alive: true, isRemoved: false, addresses: new Map<string, string>(), ports: new Map<number, number>() };

  async function refresh(id: string): Promise<void> {
    const { NetworkSettings } = await docker.getContainer(id).inspect();
    const exposed = exposedAddresses(NetworkSettings.Ports ?? {});
    if (exposed.length > 0) {
      // The lab's Redis has no password.
      await docker.getContainer(id).kill();
      throw new LabNotStarted(
        `Failed to keep ${plan.part} on loopback: the container engine published it on ${exposed.join(', ')}. Please use --engine native.`,
      );
    }
    for (const [name, { IPAddress }] of Object.entries(NetworkSettings.Networks))
      if (IPAddress !== '') state.addresses.set(name, IPAddress);
    for (const port of ports) {
      const hostPort = NetworkSettings.Ports[`${port}/tcp`]?.[0]?.HostPort;
      if (hostPort !== undefined) state.ports.set(port, Number(hostPort));
    }
  }

  /**
   * Resolves with the exit code as soon as the container exits. `stop` and `kill` wait for it, because a busy engine can report the
   * exit after the next start, and the running container would then count as dead.
   */
  let exited = Promise.resolve(UNKNOWN_EXIT_CODE);
  function watchExit(id: string): void {
    state.alive = true;
    exited = docker
      .getContainer(id)
      .wait()
      .then(({ StatusCode }: { readonly StatusCode: number }) => StatusCode)
      .catch(() => UNKNOWN_EXIT_CODE)
      .finally(() => {
        state.alive = false;
      });
  }

  const addressLookup = {
    addressIn(network: LabNetwork): string {
      const address = state.addresses.get(network.name);
      if (address === undefined)
        throw new Error(`Failed to find ${plan.part} in ${network.name}: it has no address there. Please report this.`);
      return address;
    },
    published(port: number): number {
      const hostPort = state.ports.get(port);
      if (hostPort === undefined) throw new Error(`Failed to find port ${port} of ${plan.part}: it is not published. Please report this.`);
      return hostPort;
    },
  };

  const joinNetwork = async (id: string, network: LabNetwork): Promise<void> =>
    docker.getNetwork(network.id).connect({ Container: id, EndpointConfig: { Aliases: aliasesOf(plan) } });

  const networksOf = async (id: string): Promise<readonly string[]> =>
    Object.keys((await docker.getContainer(id).inspect()).NetworkSettings.Networks);

  /**
   * If a container joins a second network before it starts, Docker also adds it to the default network. Containers outside the lab
   * could then reach it, and its ports would be published through the default network.
   */
  async function leaveUnplannedNetworks(id: string): Promise<void> {
    const wanted = plan.networks.map(({ name }) => name);
    for (const name of (await networksOf(id)).filter((joined) => !wanted.includes(joined))) {
      await docker.getNetwork(name).disconnect({ Container: id, Force: true });
    }
  }

  let createdId: string | undefined;
  // Testcontainers would wait 30 s for the ports of a container that has exited, and then remove it with its log.
  const earlyExit = Promise.withResolvers<never>();
  const startEnded = new AbortController();
  async function failAtExit(id: string): Promise<void> {
    const { StatusCode } = await docker.getContainer(id).wait({ condition: 'next-exit', abortSignal: startEnded.signal });
    earlyExit.reject(new Error(`it ended with code ${StatusCode}`));
  }

  /** Testcontainers attaches only one network, so this subclass joins the others between the container's creation and its start. */
  class NetworkedContainer extends GenericContainer {
    protected override async beforeContainerCreated(): Promise<void> {
      this.hostConfig.Sysctls = { ...plan.sysctls };
      this.hostConfig.PortBindings = loopbackBindings(ports);
    }

    protected override async containerCreated(id: string): Promise<void> {
      createdId = id;
      if (plan.ends !== true) failAtExit(id).catch(noop);
      for (const network of otherNetworks) await joinNetwork(id, network);
      await leaveUnplannedNetworks(id);
    }
  }
  const strategy = toWaitStrategy(async (id) => {
    watchExit(id);
    await refresh(id);
    if (plan.ends !== true) return untilReady(plan, addressLookup, exited);
    await exited;
    await log.complete();
  }, plan.readyTimeoutMs);
  const builder = new NetworkedContainer(plan.image)
    .withName(dockerNameFor(folder, plan.part))
    .withLabels(dockerLabelsFor(folder, plan.part))
    .withHostname(plan.hostname ?? plan.part)
    .withNetworkMode(firstNetwork.name)
    .withNetworkAliases(...aliasesOf(plan))
    .withCommand([...plan.command])
    .withEnvironment({ ...plan.env })
    .withBindMounts(
      (plan.binds ?? []).map(({ path, at, writable }) => ({ source: path, target: at ?? path, mode: writable === true ? 'rw' : 'ro' })),
    )
    .withTmpFs({ ...plan.tmpfs })
    .withExposedPorts(...ports)
    .withLogConsumer((stream) => log.follow(stream))
    // The lab removes containers by its own label. Testcontainers' reaper is not needed, and would miss the lab's networks.
    .withAutoCleanup(false)
    .withWaitStrategy(strategy);
  for (const { path, at = path } of plan.copies ?? []) {
    if ((await stat(path)).isDirectory()) builder.withCopyDirectoriesToContainer([{ source: path, target: at }]);
    else builder.withCopyFilesToContainer([{ source: path, target: at }]);
  }
  if (plan.user !== undefined) builder.withUser(plan.user);
  if (plan.workingDir !== undefined) builder.withWorkingDir(plan.workingDir);
  if (plan.memory !== undefined) builder.withResourcesQuota({ memory: plan.memory / MB_PER_GB });

  let started: StartedTestContainer;
  const starting = withoutMsw(() => builder.start());
  try {
    started = await Promise.race([starting, earlyExit.promise]);
  } catch (cause) {
    const lastLines = createdId === undefined ? '' : await readLastLines(docker, createdId);
    // This ends the wait of Testcontainers. Until then, the container's name may block the next start.
    if (createdId !== undefined) await docker.getContainer(createdId).remove({ force: true, v: true }).catch(noop);
    const refusal = [cause, await starting.catch((error: unknown) => error)].find((error) => error instanceof LabNotStarted);
    if (refusal !== undefined) throw refusal;
    const why = cause instanceof Error ? cause.message : String(cause);
    const lines = lastLines || log.tail() || '(it wrote nothing)';
    throw new Error(`Failed to start ${plan.part} (${plan.image}): ${why}. Please look at its last lines:\n${lines}`, { cause });
  } finally {
    startEnded.abort();
  }
  const id = started.getId();
  const container = docker.getContainer(id);
  return {
    id,
    // Docker puts a slash before the name.
    name: started.getName().replace(/^\//, ''),
    alive: () => state.alive,
    logTail: (lines) => log.tail(lines),
    rawLog: async () => String(await container.logs({ stdout: true, stderr: true, follow: false })),
    ...addressLookup,
    hasAddressIn: (network) => state.addresses.has(network.name),
    async kill() {
      if (!state.alive) return;
      await container.kill();
      await exited;
    },
    signal: async (name) => void (await container.kill({ signal: name })),
    pause: async () => void (await container.pause()),
    async unpause() {
      const { State } = await container.inspect();
      if (State.Paused) await container.unpause();
    },
    async stop() {
      if (!state.alive) return;
      const { State } = await container.inspect();
      if (State.Paused) await container.unpause();
      await container.stop({ t: GRACE_SECONDS });
      await exited;
    },
    async start() {
      const since = Math.floor(Date.now() / 1000);
      await container.start();
      watchExit(id);
      log.follow(await client.container.logs(container, { since, stdout: true, stderr: true, follow: true }));
      await refresh(id);
      await untilReady(plan, addressLookup, exited);
    },
    networks: () => networksOf(id),
    async leave(network) {
      await docker.getNetwork(network.id).disconnect({ Container: id });
      await refresh(id);
    },
    async join(network) {
      if (!(await networksOf(id)).includes(network.name)) await joinNetwork(id, network);
      await refresh(id);
    },
    refresh: () => refresh(id),
    async remove() {
      state.alive = false;
      // A node whose next container has failed to start removes this one again.
      if (!state.isRemoved) await container.remove({ force: true, v: true });
      state.isRemoved = true;
    },
    writeFile: (path, text) => started.copyContentToContainer([{ content: text, target: path }]),
    async exec(command) {
      const { exitCode, output } = await client.container.exec(container, [...command]);
      return { code: exitCode, output };
    },
  };
}
