import { omitUndefined } from '../model/omit-undefined.js';
import type { RunRecord, RunStarted } from './events.js';

/** Whether a run has only some of the test cases, because it was filtered or is a shard. */
export const isNarrowed = ({ selection, shard }: RunStarted): boolean => selection !== undefined || shard !== undefined;

/** Shards that a merged record lacks. */
export interface Gap {
  /** The location that these shards would have sent their probes from. */
  readonly vantage?: string;
  /** The numbers of the missing shards, from 1 to `of`. */
  readonly missing: readonly number[];
  readonly of: number;
  /** The number of test cases in the missing shards. */
  readonly testCases: number;
}

/** Returns the shards that a merged record lacks. The list is empty if the record is complete or was not merged. */
export function gapsIn({ merged, started: { vantage } }: RunRecord): readonly Gap[] {
  if (merged === undefined) return [];
  if (merged.by === 'vantage') return merged.parts.flatMap(gapsIn);
  const planned = merged.parts.filter((part) => part.planned !== undefined);
  const shardCount = merged.parts[0]?.started.shard?.of ?? 0;
  const present = new Set(planned.map(({ started }) => started.shard?.index));
  const missing = Array.from({ length: shardCount }, (_, index) => index + 1).filter((index) => !present.has(index));
  if (missing.length === 0) return [];
  const totalTestCases = planned[0]?.planned?.share?.of ?? 0;
  const testCases = totalTestCases - planned.reduce((sum, part) => sum + (part.planned?.cells.length ?? 0), 0);
  return [{ missing, of: shardCount, testCases, ...omitUndefined({ vantage }) }];
}
