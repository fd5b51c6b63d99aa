import { availableParallelism } from 'node:os';
import { Worker } from 'node:worker_threads';
import type { Expectation, Said, StoredRecord } from './stored.js';

/** More workers would only add start-up time, because each one loads the program. */
const MAX_WORKERS = 4;
/** run.mjs bundles the worker next to this module. */
const SCRIPT = new URL('worker.js', import.meta.url);

/** Diagnoses stored run records in worker threads. Returns the results by name, in the order of `records`. */
export async function judgeAll(records: readonly StoredRecord[]): Promise<ReadonlyMap<string, Expectation>> {
  const remaining = records.entries();
  const judged: (readonly [string, Expectation])[] = [];

  async function work(): Promise<void> {
    const worker = new Worker(SCRIPT);
    try {
      // All workers share one iterator, so each record goes to exactly one of them.
      for (const [index, record] of remaining) judged[index] = [record.name, { faults: record.faults, ...(await judgeIn(worker, record)) }];
    } finally {
      await worker.terminate();
    }
  }

  await Promise.all(Array.from({ length: Math.min(availableParallelism(), MAX_WORKERS, records.length) }, work));
  return new Map(judged);
}

function judgeIn(worker: Worker, record: StoredRecord): Promise<Said> {
  return new Promise((resolve, reject) => {
    const fail = (cause: unknown): void => {
      const why = cause instanceof Error ? cause.message : String(cause);
      reject(
        new Error(`Failed to judge ${record.name}: ${why}. Please look at it with \`npm run corpus -- --show ${record.name}\`.`, { cause }),
      );
    };
    worker.once('error', fail);
    worker.once('message', (said: Said) => {
      worker.off('error', fail);
      resolve(said);
    });
    worker.postMessage(record);
  });
}
