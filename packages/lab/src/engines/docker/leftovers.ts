import { existsSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import path from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { isAbandoned } from '../../processes/lab-folder.js';
import { connectDocker, type Docker } from './connect.js';
import { listLabFoldersInDocker, removeDockerResourcesOfLab, removeLeftovers } from './remove-labelled.js';

/** A file of this name in a lab's folder tells the cleanup that the lab has containers or networks in Docker. */
const MARKER_FILE = 'docker';

const markerPath = (folder: string): string => path.join(folder, MARKER_FILE);

/** Marks a lab as using Docker. Call it before creating the lab's first container or network. */
export async function markLabAsUsingDocker(folder: string): Promise<void> {
  await writeFile(markerPath(folder), '');
}

export async function removeLabContainers(docker: Docker, folder: string): Promise<void> {
  await removeDockerResourcesOfLab(docker, folder);
  await rm(markerPath(folder), { force: true });
}

/**
 * Removes the containers and networks of a lab whose process has died.
 * If Docker does not respond, they remain until `removeContainersOfAllDeadLabs` runs.
 */
export async function removeContainersOfDeadLab(folder: string): Promise<void> {
  if (!existsSync(markerPath(folder))) return;
  const docker = await connectDocker().catch(() => undefined);
  if (docker === undefined) return;
  await removeLeftovers(docker, folder);
  // Docker may still be creating a container that the process requested just before it died, so the removal is repeated.
  await sleep(1000);
  await removeLeftovers(docker, folder);
}

export async function removeContainersOfAllDeadLabs(docker: Docker): Promise<void> {
  const folders = (await listLabFoldersInDocker(docker)).filter(isAbandoned);
  await Promise.all(folders.map((folder) => removeLeftovers(docker, folder)));
}
