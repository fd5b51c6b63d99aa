import { existsSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import process from 'node:process';
import { withoutMsw } from 'fake-aisbf/net';
import type { ContainerRuntimeClient } from 'testcontainers';

export type Docker = ContainerRuntimeClient['container']['dockerode'];

/** Loads Testcontainers on first use, because that takes over 0.5 s. */
export async function runtimeClient(): Promise<ContainerRuntimeClient> {
  const { getContainerRuntimeClient } = await import('testcontainers');
  const client = await withoutMsw(getContainerRuntimeClient);
  const { modem } = client.container.dockerode;
  // Every request to Docker passes through `dial`.
  modem.dial = (options, callback) => withoutMsw(() => Object.getPrototypeOf(modem).dial.call(modem, options, callback));
  return client;
}

const SOCKETS = ['/var/run/docker.sock', '~/.docker/run/docker.sock', '~/.docker/desktop/docker.sock'];

/** Without any variable or file that leads to an engine, the slow import of Testcontainers is avoided. */
function mayHaveEngine(): boolean {
  const { DOCKER_HOST, TESTCONTAINERS_HOST_OVERRIDE, XDG_RUNTIME_DIR, USERPROFILE } = process.env;
  if (DOCKER_HOST !== undefined || TESTCONTAINERS_HOST_OVERRIDE !== undefined || USERPROFILE !== undefined) return true;
  const runtimeDir = XDG_RUNTIME_DIR ?? `/run/user/${process.getuid?.() ?? 0}`;
  const files = [...SOCKETS, '~/.testcontainers.properties', join(runtimeDir, 'docker.sock')];
  return files.some((file) => existsSync(file.replace(/^~/, homedir())));
}

export async function connectDocker(): Promise<Docker> {
  if (!mayHaveEngine()) throw new Error('there is no socket of one, and DOCKER_HOST is not set');
  return (await runtimeClient()).container.dockerode;
}
