import { digest } from '../model/key.js';
import { shellQuote } from '../model/shell-quote.js';
import type { RunStarted } from './events.js';

export type Narrowed = Pick<RunStarted, 'selection' | 'quick' | 'shard' | 'vantage' | 'replayOf'>;

function checkOptions(selected: readonly string[], all: readonly string[]): readonly string[] {
  const skipped = all.filter((id) => !selected.includes(id));
  if (skipped.length > 0 && skipped.length < selected.length) return [`--skip ${skipped.toSorted().join()}`];
  return [`--check ${selected.toSorted().join()}`];
}

const MAX_NAMED_SPECS = 3;
const DIGEST_LENGTH = 8;

/** The text becomes a metric label, so a long list is replaced with its hash. */
function specOptions(names: readonly string[]): readonly string[] {
  const sorted = names.toSorted();
  return sorted.length > MAX_NAMED_SPECS
    ? [`${sorted.length} specs (${digest(sorted, DIGEST_LENGTH)})`]
    : sorted.map((name) => `--spec ${shellQuote(name)}`);
}

/**
 * Describes the filters of a run as command line options, such as `--node aisbf-3`. The text is empty for a run of the whole cluster, and is
 * the same whenever the run is repeated.
 *
 * @param checks all checks of the cluster
 */
export function scopeOf({ selection, quick, shard, vantage, replayOf }: Narrowed, checks: readonly { readonly id: string }[]): string {
  // The original record determines the test cases of a replay, so its name is enough.
  if (replayOf !== undefined) return `replay of ${replayOf}`;
  const { check, spec, ...otherFilters } = selection ?? {};
  const checkIds = checks.map(({ id }) => id);
  const options: string[] = [];
  if (spec !== undefined) options.push(...specOptions(spec));
  else if (check !== undefined) options.push(...checkOptions(check, checkIds));
  for (const [name, ids] of Object.entries(otherFilters)) options.push(`--${name} ${ids.toSorted().join()}`);
  if (quick === true) options.push('--quick');
  if (vantage !== undefined) options.push(`--vantage ${vantage}`);
  if (shard !== undefined) options.push(`--shard ${shard.index}/${shard.of}`);
  return options.join(' ');
}
