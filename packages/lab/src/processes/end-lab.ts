import { rm } from 'node:fs/promises';
import { removeContainersOfDeadLab } from '../engines/docker/leftovers.js';
import { waitUntil } from '../support/wait-until.js';
import { FOLDER_VARIABLE, registeredLabProcesses } from './lab-folder.js';
import { isAlive, type ProcessIdentity, processesWithEnvVariable } from './process-identity.js';

const KILL_TIMEOUT_MS = 10_000;
const POLL_INTERVAL_MS = 20;

/**
 * Kills every process of a lab, and removes its containers and its folder.
 * @throws if a process survives SIGKILL, or if the folder cannot be removed
 */
export async function destroyLab(folder: string): Promise<void> {
  let survivors: readonly ProcessIdentity[] = [];
  await waitUntil(
    () => {
      survivors = runningProcessesOf(folder);
      for (const identity of survivors) killGroup(identity);
      return survivors.length === 0;
    },
    {
      timeoutMs: KILL_TIMEOUT_MS,
      intervalMs: POLL_INTERVAL_MS,
      timeoutError: () =>
        new Error(
          `Failed to end the lab in ${folder}: processes ${survivors.map(({ pid }) => pid).join(', ')} survived SIGKILL. Please end them by hand.`,
        ),
    },
  );
  await removeContainersOfDeadLab(folder);
  await rm(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 50 });
}

/**
 * Returns the lab's processes that still run. The lab's folder lists most of them. The list lacks grandchildren, and any child that
 * started just as the lab was killed. These processes are found by an environment variable that names the folder.
 */
function runningProcessesOf(folder: string): readonly ProcessIdentity[] {
  const registered = registeredLabProcesses(folder).filter(isAlive);
  const foundByVariable = processesWithEnvVariable(FOLDER_VARIABLE, folder).filter(({ pid }) => pid !== process.pid);
  return [...registered, ...foundByVariable];
}

/** The caller has just checked the process's start time, so the pid is not stale. */
function killGroup({ pid }: ProcessIdentity): void {
  for (const target of [-pid, pid]) {
    try {
      process.kill(target, 'SIGKILL');
    } catch {
      // The process has exited or leads no group. The caller checks again whether it is alive.
    }
  }
}
