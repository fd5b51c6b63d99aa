import { compact, groupBy, maxBy, uniq } from 'es-toolkit';
import type { DnsChange } from '../cluster-file/resolve-nodes.js';
import type { RunEnded, RunRecord, Spent } from './events.js';
import { describeRecord } from './mergeable.js';

/** If a part started more than this time after another part ended, the cluster may have changed in between. */
const MAX_GAP_MS = 10 * 60_000;

type Amount = keyof Spent;
const AMOUNTS = ['requests', 'completions', 'tokens', 'cost'] as const satisfies readonly Amount[];

export function sumSpent(runs: readonly Spent[]): Spent {
  const presentAmounts = AMOUNTS.filter((name) => runs.some((spent) => spent[name] !== undefined));
  const sums = presentAmounts.map((name) => [name, runs.reduce((sum, spent) => sum + (spent[name] ?? 0), 0)] as const);
  return { requests: 0, completions: 0, ...Object.fromEntries(sums) };
}

function timeProblems(parts: readonly RunRecord[]): readonly string[] {
  const lastStartedPart = parts.reduce((latestSoFar, part) =>
    Date.parse(part.started.at) > Date.parse(latestSoFar.started.at) ? part : latestSoFar,
  );
  const endTimesMs = parts.map(({ ended }) => Date.parse(ended?.at ?? lastStartedPart.started.at));
  const gapMs = Date.parse(lastStartedPart.started.at) - Math.min(...endTimesMs);
  return gapMs <= MAX_GAP_MS
    ? []
    : [
        `${describeRecord(lastStartedPart)} began ${Math.round(gapMs / 60_000)} min after another part had ended: what changed in between looks like a difference between them.`,
      ];
}

function contractProblems(parts: readonly RunRecord[]): readonly string[] {
  const decisions = parts.map(({ decided }) => decided).filter((decision) => decision !== undefined);
  const contracts = new Set(decisions.map(({ contract, release }) => `${contract} ${release}`));
  return contracts.size < 2
    ? []
    : [`The parts were judged by different contracts: ${[...contracts].join(', ')}. Please name one in the cluster file.`];
}

function mergedDnsChanges(ends: readonly RunEnded[]): readonly DnsChange[] {
  const changes = ends.flatMap(({ dnsChanges = [] }) => dnsChanges);
  return Object.entries(groupBy(changes, ({ id }) => id)).map(([id, group]) => ({
    id,
    left: uniq(group.flatMap(({ left }) => left)),
    joined: uniq(group.flatMap(({ joined }) => joined)),
  }));
}

/**
 * Builds the `run-ended` event of a merged record, or returns undefined if a part was killed. Measurements of the machines that sent the
 * probes are not merged: each part keeps its own.
 */
export function mergedEnd(parts: readonly RunRecord[]): RunEnded | undefined {
  const ends = parts.map(({ ended }) => ended).filter((end) => end !== undefined);
  if (ends.length < parts.length || ends.length === 0) return undefined;
  const endMs = Math.max(...ends.map((end) => Date.parse(end.at)));
  const interrupted = parts.flatMap((part) =>
    part.ended?.interrupted === undefined ? [] : [`${describeRecord(part)}: ${part.ended.interrupted}`],
  );
  const problems = [...new Set([...ends.flatMap((end) => end.problems ?? []), ...timeProblems(parts), ...contractProblems(parts)])];
  const cutShort = uniq(ends.flatMap((end) => end.cutShort ?? []));
  const dnsChanges = mergedDnsChanges(ends);
  const paceWait = maxBy(compact(ends.map((end) => end.paceWait)), ({ ms }) => ms);
  return {
    type: 'run-ended',
    at: new Date(endMs).toISOString(),
    durationMs: endMs - Math.min(...parts.map(({ started }) => Date.parse(started.at))),
    spent: sumSpent(ends.map(({ spent }) => spent)),
    ...(interrupted.length === 0 ? {} : { interrupted: interrupted.join('; ') }),
    ...(cutShort.length === 0 ? {} : { cutShort }),
    ...(paceWait && { paceWait }),
    ...(dnsChanges.length === 0 ? {} : { dnsChanges }),
    ...(problems.length === 0 ? {} : { problems }),
  };
}
