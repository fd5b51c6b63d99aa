import type { ClusterChange } from './finding.js';

/** The lengths of `2026-01-31`, `2026-01-31T14:10` and `2026-01-31T14:10:05`. */
const ISO_LENGTH = { date: 10, minute: 16, second: 19 };

/**
 * Formats when a change happened: `between 02:00 and 14:10 UTC`.
 * The dates are shown only if they differ, or with `withDate`. The seconds are shown only if both times fall in the same minute.
 */
export function periodOf({ since, seen }: Pick<ClusterChange, 'since' | 'seen'>, { withDate = false } = {}): string {
  const areEqualUpTo = (length: number): boolean => since.slice(0, length) === seen.slice(0, length);
  const start = areEqualUpTo(ISO_LENGTH.date) ? ISO_LENGTH.date + 'T'.length : 0;
  const end = areEqualUpTo(ISO_LENGTH.minute) ? ISO_LENGTH.second : ISO_LENGTH.minute;
  const format = (iso: string): string => iso.slice(start, end).replace('T', ' ');
  const date = withDate && start > 0 ? `${since.slice(0, ISO_LENGTH.date)} ` : '';
  return `between ${date}${format(since)} and ${format(seen)} UTC`;
}

const MAX_LINES = 3;

/** Formats the cluster changes that belong to a finding, one per line. A line omits the period if the previous line has the same one. */
export function changeLines(changes: readonly ClusterChange[] = [], command = 'aisbf-check changes'): readonly string[] {
  const lines = changes.slice(0, MAX_LINES).map((change, index) => {
    const hasPreviousPeriod = change.since === changes[index - 1]?.since;
    return hasPreviousPeriod ? change.text : `${periodOf(change)}: ${change.text}`;
  });
  return changes.length > MAX_LINES ? [...lines, `and ${changes.length - MAX_LINES} more: ${command}`] : lines;
}
