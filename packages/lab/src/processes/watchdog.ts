import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync } from 'node:fs';
import { destroyLab } from './end-lab.js';
import { abandonedFolders, makeLabFolder, registerLabProcess } from './lab-folder.js';
import { labScript } from './package-files.js';
import { identifyProcess } from './process-identity.js';

/** Cleans up every lab that was left behind because both its owning process and its watchdog were killed. */
export async function cleanUpAbandonedLabs(): Promise<void> {
  await Promise.all(abandonedFolders().map(destroyLab));
}

/** A lab's watchdog. It kills everything that the lab started and removes its folder, even if the lab's own process is killed. */
export interface LabWatchdog {
  /** The lab's temporary folder. Its path is short enough for Unix sockets. */
  readonly dir: string;
  /** Registers a process group, which is killed on {@link release} or when this process dies. */
  adopt(pid: number): void;
  /** Registers a callback that runs after all processes have exited, for example to free a reserved port. */
  onRelease(callback: () => void): void;
  /** Kills the remaining processes and removes the folder. It is safe to call twice. */
  release(): Promise<void>;
}

/**
 * Starts a watchdog: a detached process that holds a pipe from this process. The pipe closes on `release`, or when this process dies.
 * The watchdog then kills all registered process groups and removes the folder.
 */
export async function startLabWatchdog(): Promise<LabWatchdog> {
  const script = labScript('process/watchdog-main.js');
  await cleanUpAbandonedLabs();
  const dir = makeLabFolder();
  // This process may itself belong to another lab. That lab kills every process that inherits its AISBF_CHECK_LAB_DIR variable.
  // The watchdog must survive, so it inherits only PATH.
  const env = { PATH: process.env['PATH'] };
  const watchdog = spawn(process.execPath, [script, dir], { detached: true, stdio: ['pipe', 'ignore', 'ignore'], cwd: '/', env });
  const ended = once(watchdog, 'exit');
  await once(watchdog, 'spawn');
  // The watchdog must not keep this process alive.
  watchdog.unref();
  watchdog.stdin.on('error', () => undefined);

  const releaseCallbacks = new Set<() => void>();
  return {
    dir,
    onRelease(callback) {
      releaseCallbacks.add(callback);
    },
    adopt(pid) {
      const identity = identifyProcess(pid);
      // A child that has already exited needs no cleanup.
      if (identity !== undefined) registerLabProcess(dir, identity);
    },
    async release() {
      watchdog.ref();
      watchdog.stdin.end();
      await ended;
      // The folder remains if the watchdog itself was killed.
      if (existsSync(dir)) await destroyLab(dir);
      for (const callback of releaseCallbacks) callback();
      releaseCallbacks.clear();
    },
  };
}
