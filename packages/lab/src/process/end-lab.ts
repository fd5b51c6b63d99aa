import { rm } from 'node:fs/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { removeMarked } from '../docker/leftovers.js';
import { adoptedIn, FOLDER_VARIABLE } from './lab-folder.js';
import { isAlive, type ProcessIdentity, processesWith } from './process-identity.js';

const KILL_TIMEOUT_MS = 10_000;

/**
 * Kills every process of a lab, and removes its containers and its folder.
 * @throws if a process survives SIGKILL, or if the folder cannot be removed
 */
export async function endLab(folder: string): Promise<void> {
  const deadline = Date.now() + KILL_TIMEOUT_MS;
  for (let survivors = runningProcessesOf(folder); survivors.length > 0; survivors = runningProcessesOf(folder)) {
    for (const identity of survivors) killGroup(identity);
    if (Date.now() > deadline) {
      throw new Error(
        `Failed to end the lab in ${folder}: processes ${survivors.map(({ pid }) => pid).join(', ')} survived SIGKILL. Please end them by hand.`,
      );
    }
    await sleep(20);
  }
  await removeMarked(folder);
  await rm(folder, { recursive: true, force: true, maxRetries: 5, retryDelay: 50 });
}

/**
 * Returns the registered processes that still run, and those whose environment names the lab's folder. The latter include grandchildren,
 * and children that started just as the lab's process was killed.
 */
function runningProcessesOf(folder: string): readonly ProcessIdentity[] {
  return [...adoptedIn(folder).filter(isAlive), ...processesWith(FOLDER_VARIABLE, folder).filter(({ pid }) => pid !== process.pid)];
}

/** The caller has just verified the process's start time, so the signal does not hit a later process with the same pid. */
function killGroup({ pid }: ProcessIdentity): void {
  for (const target of [-pid, pid]) {
    try {
      process.kill(target, 'SIGKILL');
    } catch {
      // The process has exited or leads no group. The caller checks again whether it is alive.
    }
  }
}
