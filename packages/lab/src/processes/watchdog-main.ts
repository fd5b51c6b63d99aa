/**
 * The entry point of a lab's watchdog process. It waits until the pipe from the lab's process closes, for any reason, and
 * then kills the lab's processes and removes its folder. Its argument is the lab's folder.
 */
import { destroyLab } from './end-lab.js';

const folder = process.argv[2];
if (folder === undefined)
  throw new Error("Failed to start the lab's watchdog: no folder given. Please start it through startLabWatchdog().");

// Signals from a terminal or a service manager are meant for the lab's process. The watchdog must outlive it to clean up.
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => undefined);

process.stdin.resume();
process.stdin.on('error', () => undefined);
await new Promise<void>((resolve) => process.stdin.once('close', () => resolve()));
await destroyLab(folder);
