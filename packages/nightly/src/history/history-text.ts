import { periodOf, plural, readableCaseId } from 'aisbf-check/commands';
import { uniqBy } from 'es-toolkit';
import type { FindingEpisode } from './episodes.js';
import { type CaseFailureCounts, shareWithConfidenceInterval } from './flakiness.js';
import type { History } from './history.js';
import type { PastSeries } from './store.js';

const MAX_CASES = 10;
const MAX_SERIES = 10;
const MAX_CHANGES = 10;
const STATE_WIDTH = 9;
const SEVERITY_WIDTH = 8;

const day = (at: string): string => at.slice(0, 10);
export const percent = (share: number): string => `${Math.round(100 * share)} %`;

const overflowLines = (count: number, limit: number): readonly string[] =>
  count > limit ? [`  … and ${count - limit} more (--json has all)`] : [];

export function findingStateWord({ until, from, before, isWaived, untestedSince }: FindingEpisode, latestRunAt: string): string {
  if (until !== null) return 'RESOLVED';
  if (untestedSince !== undefined) return 'UNTESTED';
  if (isWaived) return 'WAIVED';
  if (before > 0) return 'REOPENED';
  return from === latestRunAt ? 'NEW' : 'ONGOING';
}

export function episodeLine(episode: FindingEpisode, latestRunAt: string): string {
  const { title, severity, from, until, runs, before, untestedSince, removed } = episode;
  const removalNote = removed === undefined ? '' : `; removed: ${removed.join(', ')}`;
  const untestedNote = untestedSince === undefined ? '' : `, no longer tested since ${day(untestedSince)}`;
  const when = until === null ? `since ${day(from)}` : `from ${day(from)} to ${day(until)}`;
  const recurrenceNote = before === 0 ? '' : `; it had been resolved ${before === 1 ? 'once' : `${before} times`} and came back`;
  return `${findingStateWord(episode, latestRunAt).padEnd(STATE_WIDTH)} ${severity.padEnd(SEVERITY_WIDTH)} ${title}  (seen in ${plural(runs, 'run')} ${when}${untestedNote}${removalNote}${recurrenceNote})`;
}

function caseLine({ testCase, runs, failures, lastPassed }: CaseFailureCounts): string {
  const { share, from, to } = shareWithConfidenceInterval(failures, runs);
  const rate = `${percent(share)} (${percent(from)} to ${percent(to)})`;
  const lastPass = lastPassed === null ? 'never passed' : `last passed ${day(lastPassed)}`;
  return `  ${readableCaseId(testCase)}  failed ${failures} of ${runs} times: ${rate}; ${lastPass}`;
}

const seriesLine = ({ id, runs, at, exitCode }: PastSeries): string =>
  `  ${id}  (${plural(runs, 'run')}, the last on ${day(at)} ended with exit code ${exitCode})`;

function changeLines(changes: History['changes']): readonly string[] {
  if (changes.length === 0) return [];
  return [
    `${plural(changes.length, 'change')} in the cluster:`,
    ...changes.slice(0, MAX_CHANGES).map((change) => `  ${change.text}  (${periodOf(change)})`),
    ...overflowLines(changes.length, MAX_CHANGES),
  ];
}

function otherSeriesLines(others: readonly PastSeries[]): readonly string[] {
  if (others.length === 0) return [];
  return [
    'filtered runs, replays and other clusters of this name have separate histories (--cluster-name NAME shows them):',
    ...others.slice(0, MAX_SERIES).map(seriesLine),
    ...overflowLines(others.length, MAX_SERIES),
  ];
}

export function historyText({ cluster, from, to, runs, lastExitCode, episodes, changes, flaky, others }: History): string {
  const latest = uniqBy(episodes, ({ fingerprint }) => fingerprint);
  const open = latest.filter(({ until }) => until === null);
  const closed = latest.filter(({ until }) => until !== null);
  return [
    `${cluster}: ${plural(runs, 'run')} from ${day(from)} to ${day(to)}, the last ended with exit code ${lastExitCode}`,
    ...[...open, ...closed].map((episode) => episodeLine(episode, to)),
    ...(episodes.length === 0 ? ['no findings'] : []),
    ...(flaky.length === 0 ? [] : [`${plural(flaky.length, 'flaky test')} (95% confidence interval in parentheses):`]),
    ...flaky.slice(0, MAX_CASES).map(caseLine),
    ...overflowLines(flaky.length, MAX_CASES),
    ...changeLines(changes),
    ...otherSeriesLines(others),
    '',
  ].join('\n');
}
