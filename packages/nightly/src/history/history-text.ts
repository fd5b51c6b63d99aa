import { periodOf, plural, readableCaseId } from 'aisbf-check/commands';
import { uniqBy } from 'es-toolkit';
import type { Episode } from './episodes.js';
import { type CaseRecord, shareOf } from './flakiness.js';
import type { History } from './history.js';
import type { PastSeries } from './store.js';

// The text lists at most this many flaky test cases, other series and changes. `--json` has all of them.
const MAX_CASES = 10;
const MAX_SERIES = 10;
const MAX_CHANGES = 10;

const day = (at: string): string => at.slice(0, 10);
const percent = (share: number): string => `${Math.round(100 * share)} %`;

/** Returns the state of a finding in one word. @param last the start of the latest run */
export function stateOf({ until, from, before, isWaived }: Episode, last: string): string {
  if (until !== null) return 'RESOLVED';
  if (isWaived) return 'WAIVED';
  if (before > 0) return 'REOPENED';
  return from === last ? 'NEW' : 'ONGOING';
}

function episodeLine(episode: Episode, last: string): string {
  const { title, severity, from, until, runs, before } = episode;
  const when = until === null ? `since ${day(from)}` : `${day(from)} to ${day(until)}`;
  const again = before === 0 ? '' : `, ${plural(before, 'time')} before`;
  return `${stateOf(episode, last).padEnd(9)} ${severity.padEnd(8)} ${title}  (${when}, ${plural(runs, 'run')}${again})`;
}

function caseLine({ testCase, runs, failures, lastPassed }: CaseRecord): string {
  const { share, from, to } = shareOf(failures, runs);
  return `  ${readableCaseId(testCase)}  failed ${failures} of ${runs} times: ${percent(share)} (${percent(from)} to ${percent(to)}); ${lastPassed === null ? 'never passed' : `last passed ${day(lastPassed)}`}`;
}

const seriesLine = ({ id, runs, at, exitCode }: PastSeries): string =>
  `  ${id}  (${plural(runs, 'run')}, the last on ${day(at)} ended with exit code ${exitCode})`;

function changeLines(changes: History['changes']): readonly string[] {
  if (changes.length === 0) return [];
  const hidden = changes.length - MAX_CHANGES;
  return [
    `${plural(changes.length, 'change')} in the cluster:`,
    ...changes.slice(0, MAX_CHANGES).map((change) => `  ${change.text}  (${periodOf(change)})`),
    ...(hidden > 0 ? [`  … and ${hidden} more (--json has all)`] : []),
  ];
}

/** Lists the other series of the cluster, so that the user can find runs that are not shown here. */
function otherLines(others: readonly PastSeries[]): readonly string[] {
  if (others.length === 0) return [];
  const hidden = others.length - MAX_SERIES;
  return [
    'filtered runs, replays and other clusters of this name have separate histories (--cluster-name NAME shows them):',
    ...others.slice(0, MAX_SERIES).map(seriesLine),
    ...(hidden > 0 ? [`  … and ${hidden} more (--json has all)`] : []),
  ];
}

/** Formats a history for the terminal: the latest episode of each finding, open ones first. The text ends with a newline. */
export function historyText({ cluster, from, to, runs, lastExitCode, episodes, changes, flaky, others }: History): string {
  const latest = uniqBy(episodes, ({ fingerprint }) => fingerprint);
  const open = latest.filter(({ until }) => until === null);
  const closed = latest.filter(({ until }) => until !== null);
  const hidden = flaky.length - MAX_CASES;
  return [
    `${cluster}: ${plural(runs, 'run')} from ${day(from)} to ${day(to)}, the last ended with exit code ${lastExitCode}`,
    ...[...open, ...closed].map((episode) => episodeLine(episode, to)),
    ...(episodes.length === 0 ? ['no findings'] : []),
    ...(flaky.length === 0 ? [] : [`${plural(flaky.length, 'flaky test case')} (in brackets the interval of 95 %):`]),
    ...flaky.slice(0, MAX_CASES).map(caseLine),
    ...(hidden > 0 ? [`  … and ${hidden} more (--json has all)`] : []),
    ...changeLines(changes),
    ...otherLines(others),
    '',
  ].join('\n');
}
