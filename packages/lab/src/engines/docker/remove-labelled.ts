import { waitUntil } from '../../support/wait-until.js';
import type { Docker } from './connect.js';
import { LAB_LABEL } from './labels.js';

/** A busy Docker engine can be slow, and giving up early would leave containers behind. */
const TIMEOUT_MS = 120_000;

/** Returns the folders of all labs, running or not, that have containers or networks in Docker. */
export async function listLabFoldersInDocker(docker: Docker): Promise<readonly string[]> {
  const filters = { label: [LAB_LABEL] };
  const [containers, networks] = await Promise.all([docker.listContainers({ all: true, filters }), docker.listNetworks({ filters })]);
  const allLabels = [...containers.map(({ Labels }) => Labels), ...networks.map(({ Labels }) => Labels)];
  const folders = allLabels.map((labels) => labels?.[LAB_LABEL]);
  return [...new Set(folders.filter((folder) => folder !== undefined))];
}

/** Ignores 404 (already gone), and 409 and 403 (in use or being removed). The caller lists the resources again to see what is left. */
const ignoreTransientError = (error: unknown): void => {
  const status = typeof error === 'object' && error !== null && 'statusCode' in error ? error.statusCode : undefined;
  if (status !== 404 && status !== 409 && status !== 403) throw error;
};

interface FoundCounts {
  readonly containers: number;
  readonly networks: number;
}

/** Tries once to remove a lab's containers and networks, and returns how many it found. */
async function removeOnce(docker: Docker, folder: string): Promise<FoundCounts> {
  const filters = { label: [`${LAB_LABEL}=${folder}`] };
  const containers = await docker.listContainers({ all: true, filters });
  await Promise.all(containers.map(({ Id }) => docker.getContainer(Id).remove({ force: true, v: true }).catch(ignoreTransientError)));
  const networks = await docker.listNetworks({ filters });
  await Promise.all(networks.map(({ Id }) => docker.getNetwork(Id).remove().catch(ignoreTransientError)));
  return { containers: containers.length, networks: networks.length };
}

/** Repeats the removal, because Docker may still have been creating a container during the previous attempt. */
async function removeUntil(docker: Docker, folder: string, isDone: (found: FoundCounts) => boolean): Promise<void> {
  let found: FoundCounts | undefined;
  await waitUntil(
    async () => {
      found = await removeOnce(docker, folder);
      return isDone(found);
    },
    { timeoutMs: TIMEOUT_MS, timeoutError: () => new Error(removalFailureMessage(folder, found?.containers)) },
  );
}

/** @throws if a container or network still exists after 2 minutes */
export async function removeDockerResourcesOfLab(docker: Docker, folder: string): Promise<void> {
  await removeUntil(docker, folder, ({ containers, networks }) => containers === 0 && networks === 0);
}

/**
 * Removes the containers and networks of a lab whose process has died. Unlike {@link removeDockerResourcesOfLab}, it accepts that a
 * network remains. If a container exits while it joins a network, Docker may refuse to remove that network until Docker restarts.
 * Such a network harms no other lab.
 */
export async function removeLeftovers(docker: Docker, folder: string): Promise<void> {
  await removeUntil(docker, folder, ({ containers }) => containers === 0);
}

function removalFailureMessage(folder: string, containerCount: number | undefined): string {
  const prefix = `Failed to remove the ${containerCount === 0 ? 'networks' : 'containers'} of ${folder}: `;
  return containerCount === 0
    ? `${prefix}the engine keeps a network although no container is left in it. Please restart the Docker engine.`
    : `${prefix}some still exist after their removal. Please look at docker ps -a.`;
}
