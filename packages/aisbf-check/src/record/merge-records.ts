import { groupBy, omit } from 'es-toolkit';
import { omitUndefined } from '../model/omit-undefined.js';
import type { RunRecord, RunStarted } from './events.js';
import { assertSameCluster, assertShardsOfOneRun, assertVantagesNamed } from './mergeable.js';
import { mergedEnd } from './merged-end.js';
import { mergedPlan } from './merged-plan.js';

export const runsIn = (record: RunRecord): readonly RunRecord[] => record.merged?.parts.flatMap(runsIn) ?? [record];

function merge(by: 'shard' | 'vantage', parts: readonly RunRecord[], started: RunStarted): RunRecord {
  const earliest = [...parts].sort((a, b) => Date.parse(a.started.at) - Date.parse(b.started.at))[0];
  const contractDecision = parts.find((part) => part.decided !== undefined)?.decided;
  const planned = mergedPlan(parts);
  const ended = mergedEnd(parts);
  const storedResults = parts.flatMap((part) => part.judged ?? []);
  const compared = parts.find((part) => part.started.compared !== undefined)?.started.compared;
  const requiresSpends = parts.find((part) => part.started.requiresSpends)?.started.requiresSpends;
  return {
    started: { ...started, at: earliest?.started.at ?? started.at, ...omitUndefined({ compared, requiresSpends }) },
    observations: parts.flatMap(({ observations }) => observations),
    merged: { by, parts },
    ...omitUndefined({ decided: contractDecision, planned }),
    ...(storedResults.length === 0 ? {} : { judged: storedResults }),
    ...omitUndefined({ ended }),
  };
}

function mergeShards(shards: readonly RunRecord[]): RunRecord {
  const [first] = shards;
  if (first === undefined) throw new Error('Failed to merge: there is no shard. Please report this.');
  if (shards.length === 1 && first.started.shard === undefined) return first;
  assertShardsOfOneRun(shards);
  const ordered = shards.toSorted((a, b) => (a.started.shard?.index ?? 0) - (b.started.shard?.index ?? 0));
  const { started } = first;
  // Each shard has a seed of its own. The merged record gets the seed of the whole run.
  const seedOfRun = started.shard?.run ?? started.seed;
  return merge('shard', ordered, { ...omit(started, ['shard']), seed: seedOfRun });
}

/**
 * Merges the records of a run's shards, the records of runs from several locations, or both. Each test case is still evaluated only
 * with the responses of its own part, so that observations from different machines and times are not mixed.
 *
 * @throws {RecordError} if the records do not belong together
 */
export function mergeRecords(records: readonly RunRecord[]): RunRecord {
  const runs = records.flatMap(runsIn);
  // The prefix `from` keeps the groups in order. An object would move an integer key, such as a location named `2`, to the front.
  const byVantage = Object.values(groupBy(runs, ({ started }) => `from ${started.vantage ?? ''}`));
  if (byVantage.length === 1) return mergeShards(runs);
  assertVantagesNamed(runs);
  assertSameCluster(runs);
  const parts = byVantage.map(mergeShards);
  const [first] = parts;
  if (first === undefined) throw new Error('Failed to merge: there is no record. Please report this.');
  return merge('vantage', parts, omit(first.started, ['vantage']));
}
