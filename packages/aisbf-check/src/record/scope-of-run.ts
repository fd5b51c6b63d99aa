import { digest } from '../model/key.js';
import { shellQuote } from '../model/shell-quote.js';
import type { RunStarted } from './events.js';

/** The fields that show that a run covered only a part of the cluster. */
export type Narrowed = Pick<RunStarted, 'selection' | 'shard' | 'vantage' | 'replayOf'>;

/**
 * Describes the checks of a run as `--check`, or as `--skip` if that list is shorter.
 *
 * @param all the ids of all checks of the cluster
 */
function checkOptions(selected: readonly string[], all: readonly string[]): readonly string[] {
  const skipped = all.filter((id) => !selected.includes(id));
  if (skipped.length > 0 && skipped.length < selected.length) return [`--skip ${skipped.toSorted().join()}`];
  return [`--check ${selected.toSorted().join()}`];
}

const MAX_NAMED_SPECS = 3;

/** The scope becomes a label of metrics, so a long list of names is replaced with its digest. */
function specOptions(names: readonly string[]): readonly string[] {
  const sorted = names.toSorted();
  return sorted.length > MAX_NAMED_SPECS
    ? [`${sorted.length} specs (${digest(sorted, 8)})`]
    : sorted.map((name) => `--spec ${shellQuote(name)}`);
}

/**
 * Describes the filters of a run as command line options, such as `--node aisbf-3`. The text is empty for a run of the whole cluster, and is
 * the same whenever the run is repeated.
 *
 * @param checks all checks of the cluster
 */
export function scopeOf({ selection, shard, vantage, replayOf }: Narrowed, checks: readonly { readonly id: string }[]): string {
  // The original record determines the test cases of a replay, so its name is enough.
  if (replayOf !== undefined) return `replay of ${replayOf}`;
  const { check, spec, ...others } = selection ?? {};
  const checkIds = checks.map(({ id }) => id);
  return [
    ...(spec === undefined ? [] : specOptions(spec)),
    ...(check === undefined || spec !== undefined ? [] : checkOptions(check, checkIds)),
    ...Object.entries(others).map(([name, ids]) => `--${name} ${ids.toSorted().join()}`),
    ...(vantage === undefined ? [] : [`--vantage ${vantage}`]),
    ...(shard === undefined ? [] : [`--shard ${shard.index}/${shard.of}`]),
  ].join(' ');
}
