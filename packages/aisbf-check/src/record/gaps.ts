import { omitUndefined } from '../model/omit-undefined.js';
import type { RunRecord, RunStarted } from './events.js';

/** Whether it has only a part of the test cases, by a selection or as one of several shards. */
export const isNarrowed = ({ selection, shard }: RunStarted): boolean => selection !== undefined || shard !== undefined;

/** Shards that a merged record lacks. */
export interface Gap {
  /** The place that they would have been probed from. */
  readonly vantage?: string;
  readonly missing: readonly number[];
  readonly of: number;
  /** So many test cases are theirs. */
  readonly testCases: number;
}

/** What is missing in a merged record. None: it is whole, or no merged one. */
export function gapsIn({ merged, started: { vantage } }: RunRecord): readonly Gap[] {
  if (merged === undefined) return [];
  if (merged.by === 'vantage') return merged.parts.flatMap(gapsIn);
  const planned = merged.parts.filter((part) => part.planned !== undefined);
  const of = merged.parts[0]?.started.shard?.of ?? 0;
  const here = new Set(planned.map(({ started }) => started.shard?.index));
  const missing = Array.from({ length: of }, (_, at) => at + 1).filter((index) => !here.has(index));
  if (missing.length === 0) return [];
  const all = planned[0]?.planned?.share?.of ?? 0;
  const testCases = all - planned.reduce((sum, part) => sum + (part.planned?.cells.length ?? 0), 0);
  return [{ missing, of, testCases, ...omitUndefined({ vantage }) }];
}
