import { isEqual } from 'es-toolkit';
import type { Expectation, Said } from './stored.js';

/** What is said of a record now and was not before, or the other way round. */
export interface Difference {
  readonly name: string;
  readonly gone: readonly string[];
  readonly come: readonly string[];
  /** The same for the lines of the snapshot, which also show changes of wording. */
  readonly snapshotGone: readonly string[];
  readonly snapshotCome: readonly string[];
  /** What became wrong: an innocent component that is accused now, or one that is not named any more. */
  readonly worse: readonly string[];
  /** What was wrong and is not any more. */
  readonly better: readonly string[];
}

const without = (lines: readonly string[], others: readonly string[]): readonly string[] => lines.filter((line) => !others.includes(line));

/** @returns undefined where nothing differs */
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
  // Equal lines may come twice, of two findings that differ in what no line shows.
  const isSame =
    isEqual([before.says, before.snapshot], [now.says, now.snapshot]) && difference.worse.length === 0 && difference.better.length === 0;
  return isSame ? undefined : difference;
}

/** As a person reads it: the record, what was said, what is said. */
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
