import { appendFileSync, existsSync, readFileSync } from 'node:fs';
import { z } from 'zod';
import type { Cluster } from '../cluster-file/cluster.js';
import { DEFAULT_COOLDOWN_SECONDS } from '../contracts/failure-counts.js';
import type { FailedCall } from '../engine/guard/provider-guard.js';
import { sessionFile } from './session-folder.js';

/** AISBF disables a provider for this long after repeated failures (the cooldown), and then forgets those failures. */
const COOLDOWN_MS = DEFAULT_COOLDOWN_SECONDS * 1000;

const entrySchema = z.object({ node: z.string(), provider: z.string(), atMs: z.number() });

/**
 * Remembers which calls failed at a provider, in a file that all runs of one Vitest process share. Later runs avoid those providers, because further
 * failures would put them into cooldown.
 */
export class FailedProviders {
  readonly #file: string;

  constructor(folder: string, cluster: Pick<Cluster, 'name'>) {
    this.#file = sessionFile(folder, 'failed-providers', cluster);
  }

  add(calls: readonly FailedCall[], atMs = Date.now()): void {
    if (calls.length > 0) appendFileSync(this.#file, calls.map((call) => `${JSON.stringify({ ...call, atMs })}\n`).join(''));
  }

  /** Returns the failures that are recent enough for the nodes to still count them. */
  recent(nowMs = Date.now()): readonly FailedCall[] {
    // The piece after the last line break is empty or still being written, so it is dropped.
    const lines = existsSync(this.#file) ? readFileSync(this.#file, 'utf8').split('\n').slice(0, -1) : [];
    const entries = lines.map((line) => entrySchema.parse(JSON.parse(line)));
    return entries.filter(({ atMs }) => nowMs - atMs < COOLDOWN_MS).map(({ atMs: _, ...call }) => call);
  }
}
