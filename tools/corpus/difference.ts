import { isEqual } from 'es-toolkit';
import type { Expectation, Said } from './stored.js';

/** The lines by which the current diagnosis of a stored run record differs from the expected one. */
export interface Difference {
  readonly name: string;
  /** The summary lines that were removed (`gone`) and added (`come`). */
  readonly gone: readonly string[];
  readonly come: readonly string[];
  /** The same for the lines of the snapshot, which also show changes of wording. */
  readonly snapshotGone: readonly string[];
  readonly snapshotCome: readonly string[];
  /** New errors: a healthy component is now suspected, or a faulty one is no longer named. */
  readonly worse: readonly string[];
  /** The errors that are fixed. */
  readonly better: readonly string[];
}

const without = (lines: readonly string[], others: readonly string[]): readonly string[] => lines.filter((line) => !others.includes(line));

/** Returns undefined if nothing differs. */
export function differenceOf(name: string, before: Expectation, now: Said): Difference | undefined {
  const difference = {
    name,
    gone: without(before.says, now.says),
    come: without(now.says, before.says),
    snapshotGone: without(before.snapshot, now.snapshot),
    snapshotCome: without(now.snapshot, before.snapshot),
    worse: without(now.wrong, before.wrong),
    better: without(before.wrong, now.wrong),
  };
  // The full lists are compared, because a line occurs twice if 2 findings differ only in fields that it does not show.
  const isSame =
    isEqual([before.says, before.snapshot], [now.says, now.snapshot]) && difference.worse.length === 0 && difference.better.length === 0;
  return isSame ? undefined : difference;
}

/** Formats a difference like a diff, below the name of the record. */
export function differenceText({ name, gone, come, snapshotGone, snapshotCome, worse, better }: Difference): string {
  return [
    name,
    ...gone.map((line) => `  - ${line}`),
    ...come.map((line) => `  + ${line}`),
    ...snapshotGone.map((line) => `  - ${line}`),
    ...snapshotCome.map((line) => `  + ${line}`),
    ...worse.map((line) => `  worse: ${line}`),
    ...better.map((line) => `  better, no longer: ${line}`),
  ].join('\n');
}
