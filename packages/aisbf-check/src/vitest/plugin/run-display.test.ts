import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { aFinding, viewOf } from '../../../testing/report/a-view.js';
import type { Finding, Suspect } from '../../model/finding.js';
import type { TestCase } from '../../model/test-case.js';
import type { RunUpdate } from './protocol.js';
import { RunDisplay } from './run-display.js';
import { RunUpdates } from './run-updates.js';

beforeEach(() => void vi.useFakeTimers());
afterEach(() => void vi.useRealTimers());

/** Starts a run of one spec and one check on two nodes, in which the spec has failed on the first. */
function aRun(reporters: readonly unknown[] = [], isSilent = false) {
  const printed: string[] = [];
  const display = new RunDisplay('run', (text) => printed.push(text), isSilent);
  display.joinLiveSummaries(reporters);
  const sentSpecs: string[] = [];
  const send = (update: RunUpdate): void => {
    if (update.kind === 'results') sentSpecs.push(...update.changed.map(({ name }) => name));
    display.update(update);
  };
  const updates = new RunUpdates(send, new AbortController().signal);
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
  return { display, updates, printedAfter, sentSpecs };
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

const specOnN1 = (part: string): TestCase => ({ check: 'specs', part, node: 'n1' });

function aRunOfFourSpecs() {
  const run = aRun();
  run.updates.tally.planned(viewOf([]).record.started.cluster, ['b', 'c', 'd'].map(specOnN1));
  run.printedAfter(1);
  run.sentSpecs.length = 0;
  return run;
}

test('a result sends only the line of its own spec', () => {
  const { updates, printedAfter, sentSpecs } = aRunOfFourSpecs();
  updates.tally.ended(specOnN1('c'), 'pass');
  printedAfter(1);
  updates.tally.ended({ check: 'tls', node: 'n1' }, 'pass');
  printedAfter(1);
  expect(sentSpecs).toEqual(['c']);
});

test('an interrupted run prints the newest line of each spec that has a result, in the order of the plan', () => {
  const { display, updates, printedAfter } = aRunOfFourSpecs();
  const steps = [
    () => updates.tally.ended(specOnN1('d'), 'pass'),
    () => updates.tally.ended(specOnN1('b'), 'pass'),
    () => updates.tally.planned(viewOf([]).record.started.cluster, [{ ...specOnN1('d'), node: 'n2' }]),
    () => updates.tally.ended({ check: 'tls', node: 'n1' }, 'pass'),
    () => updates.tally.ended({ check: 'tls', node: 'n2' }, 'pass'),
  ];
  for (const step of steps) {
    step();
    printedAfter(1);
  }
  expect(display.takeLastLines()).toEqual([
    'Interrupted: 4 of 7 tests ended, 1 failed.',
    '  ✗ a: 1 of 2 tests failed',
    '  ✓ b: 1 of 1 test passed',
    '    d: 1 of 2 tests passed',
  ]);
  expect(display.takeLastLines()).toEqual([]);
});

const N2: Suspect = { factor: 'node', level: 'n2' };
const ON_N2: TestCase = { check: 'specs', part: 'b', node: 'n2', entry: 'direct', identity: 'ops' };
const ON_N3: TestCase = { ...ON_N2, node: 'n3' };
const THROUGH_BALANCER: TestCase = { check: 'specs', part: 'b', entry: 'balancer', identity: 'ops' };

test.for<[string, Partial<Finding>, TestCase[], string | undefined]>([
  ['its node', { culprits: [N2] }, [ON_N2], undefined],
  ['a node behind the balancer', { culprits: [N2] }, [THROUGH_BALANCER], undefined],
  ['its token', { culprits: [{ factor: 'identity', level: 'ops' }] }, [ON_N2, ON_N3], undefined],
  ['a store', { culprits: [{ factor: 'store', level: 'mysql' }] }, [ON_N2, ON_N3], undefined],
  ['a provider on its node', { culprits: [N2, { factor: 'provider', level: 'east' }] }, [ON_N2], undefined],
  ['only one of its nodes', { culprits: [N2] }, [ON_N2, ON_N3], 'n3'],
  ['another token', { culprits: [{ factor: 'identity', level: 'alice' }] }, [ON_N2], 'n2'],
  ['a balancer that it does not pass', { culprits: [{ factor: 'entry', level: 'balancer' }] }, [ON_N2], 'n2'],
  ['its node, as a warning', { culprits: [N2], severity: 'warning' }, [ON_N2], 'n2'],
])('a failed spec has a line of its own unless a printed cause explains it: %s', ([, cause, failed, namedNode]) => {
  const { updates, printedAfter } = aRun();
  printedAfter(2000);
  updates.progress.finding(aFinding({ severity: 'error', ...cause }));
  updates.tally.planned(viewOf([]).record.started.cluster, failed);
  for (const testCase of failed) updates.tally.ended(testCase, 'fail');
  const [, ...specLines] = printedAfter(1);
  expect(specLines).toEqual(namedNode === undefined ? [] : [expect.stringContaining(`so far: "b" failed on ${namedNode}`)]);
});

test('--silent prints no progress', () => {
  expect(aRun([], true).printedAfter(30_000)).toEqual([]);
});
