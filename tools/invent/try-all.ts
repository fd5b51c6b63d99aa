import { fork } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import type { Failure } from './failure.js';

/** Injects and diagnoses the failures in `jobs` worker processes, each with its own lab. The workers store the outcomes in the folder. */
export async function tryAll(failures: readonly Failure[], folder: string, jobs: number): Promise<void> {
  const waiting = [...failures];
  const work = async (): Promise<void> => {
    const worker = fork(join(import.meta.dirname, 'worker.js'), [folder]);
    worker.on('message', (progress) => {
      if (progress !== 'ready') process.stderr.write(`${String(progress)}\n`);
      const next = waiting.shift();
      if (next === undefined) worker.disconnect();
      else worker.send(next);
    });
    await once(worker, 'exit');
  };
  await Promise.all(Array.from({ length: Math.min(jobs, failures.length) }, work));
}
