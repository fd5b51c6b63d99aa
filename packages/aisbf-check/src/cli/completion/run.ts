import { resolve } from 'node:path';
import type { Command } from 'commander';
import { loadBuiltInAndOwnChecks } from '../../checks/own/load-own-checks.js';
import { CLUSTER_VARIABLE, DEFAULT_CLUSTER_FILE } from '../../cluster-file/find-cluster-file.js';
import { pageIds } from '../explain/pages.js';
import type { Io } from '../process/io.js';
import { complete } from './candidates.js';
import { clusterNames } from './cluster-names.js';
import { SHELLS } from './scripts.js';

export async function printCompletions(program: Command, words: readonly string[], io: Io): Promise<void> {
  const wordAfterOption = words[words.indexOf('--cluster') + 1];
  // The value of `--cluster` is ignored while it is still being typed, as the last word.
  const isClusterGiven = words.includes('--cluster') && words.at(-1) !== wordAfterOption;
  const clusterOption = isClusterGiven ? wordAfterOption : undefined;
  const file = resolve(io.cwd, clusterOption ?? (io.env[CLUSTER_VARIABLE] || DEFAULT_CLUSTER_FILE));
  const candidates = await complete(program, words, {
    checks: async () => (await loadBuiltInAndOwnChecks(file)).map(({ id }) => id),
    pages: async () => pageIds(),
    names: async (kind) => (await clusterNames(file))[kind],
    shells: SHELLS,
  });
  io.stdout.write(candidates.map((word) => `${word}\n`).join(''));
  io.end(0);
}
