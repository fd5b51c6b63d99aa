import { digest } from '../model/key.js';
import { shellQuote } from '../model/shell-quote.js';
import type { RunStarted } from './events.js';

/** What says of a run that it is not of the whole cluster. */
export type Narrowed = Pick<RunStarted, 'selection' | 'shard' | 'vantage' | 'replayOf'>;

/**
 * Which checks a run had: those that were named, or those that were skipped if they are fewer.
 *
 * @param all ids of the checks that the cluster has
 */
function checkWords(selected: readonly string[], all: readonly string[]): readonly string[] {
  const skipped = all.filter((id) => !selected.includes(id));
  if (skipped.length > 0 && skipped.length < selected.length) return [`--skip ${skipped.toSorted().join()}`];
  return [`--check ${selected.toSorted().join()}`];
}

const MAX_NAMED_SPECS = 3;

/** The scope becomes a label of metrics, so a long list of names is replaced with its digest. */
function specWords(names: readonly string[]): readonly string[] {
  const sorted = names.toSorted();
  return sorted.length > MAX_NAMED_SPECS
    ? [`${sorted.length} specs (${digest(sorted, 8)})`]
    : sorted.map((name) => `--spec ${shellQuote(name)}`);
}

/**
 * What a run was narrowed to, in the words of a command line: `--node aisbf-3`. Empty: nothing, it is of the whole cluster. Equal for the same run
 * made again.
 *
 * @param checks those that the cluster has
 */
export function scopeOf({ selection, shard, vantage, replayOf }: Narrowed, checks: readonly { readonly id: string }[]): string {
  // Which of its test cases are repeated follows from that record.
  if (replayOf !== undefined) return `replay of ${replayOf}`;
  const { check, spec, ...others } = selection ?? {};
  return [
    ...(spec === undefined ? [] : specWords(spec)),
    ...(check === undefined || spec !== undefined
      ? []
      : checkWords(
          check,
          checks.map(({ id }) => id),
        )),
    ...Object.entries(others).map(([name, ids]) => `--${name} ${ids.toSorted().join()}`),
    ...(vantage === undefined ? [] : [`--vantage ${vantage}`]),
    ...(shard === undefined ? [] : [`--shard ${shard.index}/${shard.of}`]),
  ].join(' ');
}
