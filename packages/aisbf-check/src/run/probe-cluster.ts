import { checkCatalogue } from '../checks/catalogue.js';
import type { Cluster } from '../cluster-file/cluster.js';
import type { Check } from '../engine/check.js';
import type { RunEvent } from '../record/events.js';
import { type RunOptions as RunnerOptions, runProbes } from '../runner/run.js';

export type RunOptions = Omit<RunnerOptions, 'catalogue'>;

/** Starts the runner, and tells it about the built-in checks. */
export const run = (cluster: Cluster, checks: readonly Check[], options: RunOptions = {}): AsyncGenerator<RunEvent> =>
  runProbes(cluster, checks, { ...options, catalogue: checkCatalogue });
