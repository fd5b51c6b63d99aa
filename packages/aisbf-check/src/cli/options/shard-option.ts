import type { Cluster } from '../../cluster-file/cluster.js';
import { planRun } from '../../probe/plan.js';
import { maxShardCount } from '../../probe/shard.js';
import { selectionOf } from '../../run/run-checks.js';
import { possibleContracts, type Selected } from '../cluster-run/select.js';
import { UsageError } from '../process/exit-codes.js';
import type { RunCommandOptions } from './run-options.js';

/** @throws {UsageError} if `--seed` is missing, so that the shards could not be merged, or if a shard would be empty */
export function assertValidShard(cluster: Cluster, selected: Selected, { shard, seed }: Pick<RunCommandOptions, 'shard' | 'seed'>): void {
  if (shard === undefined) return;
  if (seed === undefined)
    throw new UsageError(
      'Failed to run a shard: --seed is missing. Please give all shards of a run the same seed, such as --seed "$GITHUB_RUN_ID-$GITHUB_RUN_ATTEMPT".',
    );
  // The run may detect its contract only later, so the shards must suit each candidate.
  const maxShardsByContract = possibleContracts(cluster).map((contract) => {
    const ctx = { cluster, contract, seed, namedChecks: selected.namedChecks };
    const ignoreProblem = (): void => undefined;
    const plan = planRun(selected.checks, ctx, selectionOf(selected), ignoreProblem);
    return maxShardCount(ctx, plan);
  });
  const maxShards = Math.min(...maxShardsByContract);
  if (shard.of > maxShards)
    throw new UsageError(
      `Failed to run shard ${shard.index} of ${shard.of}: this run has ${maxShards} parts at most, because tests that are compared or that count the same chats stay together. Please use --shard ${Math.min(shard.index, maxShards)}/${maxShards}.`,
    );
}
