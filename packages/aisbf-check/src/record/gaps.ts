import { omitUndefined } from '../model/omit-undefined.js';
import type { RunRecord, RunStarted } from './events.js';

export const isFilteredOrShard = ({ selection, shard }: RunStarted): boolean => selection !== undefined || shard !== undefined;

export const isLeftOut = ({ planned }: RunRecord, check: string): boolean => planned?.leftOut?.some((one) => one.check === check) === true;

/** Shards that a merged record lacks. */
export interface Gap {
  /** The location that these shards would have sent their probes from. */
  readonly vantage?: string;
  /** The numbers of the missing shards, from 1 to `of`. */
  readonly missing: readonly number[];
  /** The total number of shards. */
  readonly of: number;
  /** The number of test cases in the missing shards. */
  readonly testCases: number;
}

export function missingShardsIn({ merged, started: { vantage } }: RunRecord): readonly Gap[] {
  if (merged === undefined) return [];
  if (merged.by === 'vantage') return merged.parts.flatMap(missingShardsIn);
  // A shard that ended before it planned its test cases counts as missing.
  const plannedShards = merged.parts.filter((part) => part.planned !== undefined);
  const shardCount = merged.parts[0]?.started.shard?.of ?? 0;
  const present = new Set(plannedShards.map(({ started }) => started.shard?.index));
  const missing = Array.from({ length: shardCount }, (_, index) => index + 1).filter((index) => !present.has(index));
  if (missing.length === 0) return [];
  const totalTestCases = plannedShards[0]?.planned?.share?.of ?? 0;
  const presentTestCases = plannedShards.reduce((sum, shard) => sum + (shard.planned?.cells.length ?? 0), 0);
  const testCases = totalTestCases - presentTestCases;
  return [{ missing, of: shardCount, testCases, ...omitUndefined({ vantage }) }];
}
