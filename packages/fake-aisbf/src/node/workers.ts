import cluster from 'node:cluster';
import { once } from 'node:events';
import process from 'node:process';

/** How many workers this process has to start. As in uvicorn, `WEB_CONCURRENCY` says it, and with 1 the process serves by itself. */
export function workersToStart(): number {
  const workers = Number(process.env['WEB_CONCURRENCY'] ?? 1);
  return cluster.isPrimary && workers > 1 ? workers : 0;
}

/**
 * Starts workers that run this program again. As uvicorn's workers do, they share the port and the files, and nothing that they keep in memory.
 * The node ends when a worker does, and workers end with the node.
 */
export async function startWorkers(count: number, log: (line: string) => void): Promise<void> {
  cluster.once('exit', (_, code) => process.exit(code ?? 1));
  const workers = Array.from({ length: count }, () => cluster.fork());
  await Promise.all(workers.map((worker) => once(worker, 'listening')));
  log(`Started ${count} workers`);
}
