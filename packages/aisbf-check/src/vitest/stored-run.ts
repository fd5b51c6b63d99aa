import { createHash } from 'node:crypto';
import { appendFileSync, copyFileSync, existsSync, readFileSync, renameSync, truncateSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { once } from 'es-toolkit';
import { lock } from 'proper-lockfile';
import { z } from 'zod';
import type { Cost } from '../engine/check.js';
import type { Observation } from '../model/observation.js';
import type { RunEvent, RunRecord, Spent } from '../record/events.js';
import { makeFolder } from '../record/make-folder.js';
import { readRecord } from '../record/reader.js';
import { RecordWriter } from '../record/writer.js';
import { addSpent, NOTHING_SPENT } from './session-run.js';

/** How the test files have used a stored run so far. It is saved next to the run's record. */
const usageSchema = z.object({
  /** The calls of `clusterTests` that have used this run. */
  callers: z.array(z.string()),
  /** The paths of the copies of the run's record. A call requests a copy with its `record` option. */
  records: z.array(z.string()),
  /** What tests and their retries sent after the run. */
  spent: z.object({ requests: z.number(), completions: z.number(), tokens: z.number().exactOptional(), cost: z.number().exactOptional() }),
  /** The most that the retry under way may send. */
  reserved: z.object({ requests: z.number(), completions: z.number() }).optional(),
});
type Usage = z.infer<typeof usageSchema>;

/** A test file waits for the lock without a limit, because another file's run may wait long for the pace. */
const LOCK_OPTIONS = { realpath: false, stale: 60_000, retries: { forever: true, minTimeout: 10, maxTimeout: 100 } };
const KEY_HASH_DIGITS = 32;

async function withLock<T>(path: string, work: (release: () => Promise<void>) => Promise<T>): Promise<T> {
  const release = once(await lock(path, LOCK_OPTIONS));
  try {
    return await work(release);
  } finally {
    await release();
  }
}

/** Stores a run on disk, so that the workers of one Vitest process can share it. Call its other methods only inside {@link StoredRun.locked}. */
export class StoredRun {
  readonly #recordPath: string;
  readonly #usagePath: string;

  constructor(folder: string, key: string) {
    const path = join(folder, createHash('sha256').update(key).digest('hex').slice(0, KEY_HASH_DIGITS));
    this.#recordPath = `${path}.ndjson`;
    this.#usagePath = `${path}.json`;
  }

  /** `work` may release the lock early. */
  locked<T>(work: (release: () => Promise<void>) => Promise<T>): Promise<T> {
    return withLock(this.#recordPath, work);
  }

  /** Retries take turns by a lock of their own, which they keep while they wait for the pace. */
  inTurnOfRetries<T>(work: () => Promise<T>): Promise<T> {
    return withLock(this.#usagePath, work);
  }

  /** Reads the stored run, if there is one. It excludes the requests that tests sent later, so that every file gets the same diagnosis. */
  async read(): Promise<RunRecord | undefined> {
    return existsSync(this.#recordPath) ? readRecord(this.#recordPath) : undefined;
  }

  saveRecord(events: readonly RunEvent[]): void {
    const temporaryPath = `${this.#recordPath}.part`;
    {
      using writer = new RecordWriter(temporaryPath);
      for (const event of events) writer.write(event);
    }
    this.resetUsage();
    // The rename is atomic, so a worker that is killed leaves no partial record.
    renameSync(temporaryPath, this.#recordPath);
  }

  get usage(): Usage {
    return usageSchema.parse(JSON.parse(readFileSync(this.#usagePath, 'utf8')));
  }

  resetUsage(): void {
    this.#save({ callers: [], records: [], spent: NOTHING_SPENT });
  }

  addCaller(caller: string, copyPath: string | undefined): void {
    const { usage } = this;
    const { callers, records } = usage;
    if (copyPath !== undefined && !records.includes(resolve(copyPath))) {
      makeFolder(dirname(copyPath));
      // An earlier copy is the better source, because it also has the requests that tests sent after the run.
      copyFileSync(records[0] ?? this.#recordPath, copyPath);
      records.push(resolve(copyPath));
    }
    this.#save({ ...usage, callers: [...callers, caller], records });
  }

  totalSpent({ ended }: RunRecord): Spent {
    return addSpent(this.usage.spent, ended?.spent);
  }

  reserve(reserved: Cost | undefined): void {
    this.#save({ ...this.usage, reserved });
  }

  appendRequests(run: RunRecord, sent: readonly Observation[], spent: Spent | undefined): void {
    const { usage } = this;
    this.#save({ ...usage, spent: addSpent(usage.spent, spent) });
    const observations = sent.map((observation, index) => {
      // Responses are looked up by request key. A unique key keeps this response from replacing a response of the run itself.
      const key = `${observation.question.key}-later-${usage.spent.requests}-${index}`;
      const round = (run.observations.at(-1)?.round ?? 0) + 1;
      const sinceStartMs = Math.max(0, Date.parse(observation.at) - Date.parse(run.started.at));
      return { ...observation, question: { ...observation.question, key }, round, atMs: sinceStartMs };
    });
    const last = observations.at(-1);
    if (last === undefined) return;
    const durationMs = last.atMs + last.durationMs;
    const ended: RunEvent = { ...run.ended, type: 'run-ended', at: last.at, durationMs, spent: this.totalSpent(run) };
    const events = [...observations.map((observation): RunEvent => ({ type: 'observed', observation })), ended];
    for (const path of usage.records) {
      // The last line is the old `run-ended` event, which is replaced. The offset -2 skips the line break at the end of the file.
      const lastLineStart = readFileSync(path).lastIndexOf('\n', -2) + 1;
      truncateSync(path, lastLineStart);
      appendFileSync(path, events.map((event) => `${JSON.stringify(event)}\n`).join(''));
    }
  }

  #save(usage: Usage): void {
    writeFileSync(this.#usagePath, JSON.stringify(usage));
  }
}
