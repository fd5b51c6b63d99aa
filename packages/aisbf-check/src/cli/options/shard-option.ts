import { UsageError } from '../../run/exit-codes.js';
import type { RunCommandOptions } from './run-options.js';

/** @throws {UsageError} if `--seed` is missing, so that the shards could not be merged */
export function assertValidShard({ shard, seed }: Pick<RunCommandOptions, 'shard' | 'seed'>): void {
  if (shard !== undefined && seed === undefined)
    throw new UsageError(
      'Failed to run a shard: --seed is missing. Please give all shards of a run the same seed, such as --seed "$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT".',
    );
}
