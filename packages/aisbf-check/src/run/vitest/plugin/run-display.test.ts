import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { viewOf } from '../../../../testing/report/a-view.js';
import { RunDisplay } from './run-display.js';
import { RunUpdates } from './run-updates.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Starts a run of one spec and one check on two nodes, in which the spec has failed on the first. */
function aRun(reporters: readonly unknown[] = [], isSilent = false) {
  const printed: string[] = [];
  const display = new RunDisplay('run', (text) => printed.push(text), isSilent);
  display.joinLiveSummaries(reporters);
  const updates = new RunUpdates((update) => display.update(update), new AbortController().signal);
  const { started } = viewOf([]).record;
  updates.event(started);
  updates.tally.planned(
    started.cluster,
    ['n1', 'n2'].flatMap((node) => [
      { check: 'specs', part: 'a', node },
      { check: 'tls', node },
    ]),
  );
  updates.tally.ended({ check: 'specs', part: 'a', node: 'n1' }, 'fail');
  const printedAfter = (ms: number): readonly string[] => {
    vi.advanceTimersByTime(ms);
    return printed.splice(0);
  };
  return { display, updates, printedAfter };
}

test('a log gets nothing for 2 s, and then a count every 10 s', () => {
  const { updates, printedAfter } = aRun();
  expect(printedAfter(1999)).toEqual([]);
  expect(printedAfter(1)).toEqual(['run: 1 of 3 tests ended, 1 failed', 'so far: "a" failed on n1']);
  updates.tally.ended({ check: 'specs', part: 'a', node: 'n2' }, 'fail');
  expect(printedAfter(9999)).toEqual([]);
  expect(printedAfter(1)).toEqual(['run: 2 of 3 tests ended, 2 failed']);
});

test('a terminal has the count in its live summary, until the run ends', () => {
  const summary = { createSummary: () => ['Tests'] };
  const { display, updates, printedAfter } = aRun([{ summary }]);
  expect(printedAfter(30_000)).toEqual(['so far: "a" failed on n1']);
  expect(summary.createSummary()).toContain('run: 1 of 3 tests ended, 1 failed');
  updates.complete([]);
  expect([display.takeLastLines(), summary.createSummary()]).toEqual([[], ['Tests']]);
});

test('--silent prints no progress', () => {
  expect(aRun([], true).printedAfter(30_000)).toEqual([]);
});
