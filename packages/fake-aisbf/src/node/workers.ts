import cluster from 'node:cluster';
import { once } from 'node:events';
import process from 'node:process';

/** Returns the number of worker processes to fork, or 0 if this process serves requests itself. As in uvicorn, `WEB_CONCURRENCY` sets it. */
export function workersToStart(): number {
  const workers = Number(process.env['WEB_CONCURRENCY'] ?? 1);
  return cluster.isPrimary && workers > 1 ? workers : 0;
}

/**
 * Forks workers that run this program again. Like uvicorn's workers, they share the port and the files, but no memory.
 * The node exits when any worker exits, and the workers exit with the node.
 */
export async function startWorkers(count: number, log: (line: string) => void): Promise<void> {
  cluster.once('exit', (_, code) => process.exit(code ?? 1));
  const workers = Array.from({ length: count }, () => cluster.fork());
  await Promise.all(workers.map((worker) => once(worker, 'listening')));
  log(`Started ${count} workers`);
}
