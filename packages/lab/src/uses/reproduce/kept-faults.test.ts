import { expect, test } from 'vitest';
import { knownFaults } from '../../faults/registry.js';
import { causesAmong, type FaultsWithStates, type FindingState, isProgress, narrowAddedFaults } from './kept-faults.js';
import { isSameKind } from './same-diagnosis.js';

type Match = FindingState['match'];

/** The first two findings are errors, and a third is a warning. */
const statesOf = (matches: readonly Match[]): readonly FindingState[] => matches.map((match, index) => ({ isMain: index < 2, match }));

test.each<[string, Match[], Match[], boolean]>([
  ['gives its finding', ['missing', 'missing'], ['same', 'missing'], true],
  ['gives similar failures', ['missing', 'missing'], ['similar', 'missing'], true],
  ['gives two findings', ['missing', 'missing'], ['same', 'same'], true],
  ['gives only another finding', ['missing', 'missing'], ['missing', 'same'], false],
  ['gives nothing', ['missing', 'missing'], ['missing', 'missing'], false],
  ['hides an error that the lab had', ['missing', 'same', 'missing'], ['same', 'missing', 'same'], false],
  ['hides a warning, and gives two errors', ['missing', 'missing', 'same'], ['same', 'same', 'missing'], true],
  ['gives the finding for which the lab had similar failures', ['similar', 'same'], ['same', 'same'], true],
  ['gives similar failures again', ['similar', 'same'], ['similar', 'same'], false],
  ['gives its finding again, and also an open one', ['same', 'missing'], ['same', 'same'], true],
])('the search and a fault that was tried for the first finding and %s', (_name, before, after, isKept) => {
  expect(isProgress(statesOf(before), statesOf(after), 0)).toBe(isKept);
});

test('a replay is kept if it gives any open finding', () => {
  expect(isProgress(statesOf(['missing', 'missing']), statesOf(['missing', 'similar']))).toBe(true);
  expect(isProgress(statesOf(['same', 'missing']), statesOf(['same', 'missing']))).toBe(false);
});

test.each<[string, number[], Match[], boolean]>([
  ['gives that finding', [0], ['same', 'missing'], true],
  ['gives two findings', [0, 1], ['same', 'same'], true],
  ['gives that finding, and similar failures for another', [0], ['same', 'similar'], true],
  ['gives similar failures, and another error that it is known for', [0, 1], ['similar', 'same'], true],
  ['gives similar failures', [0], ['similar', 'missing'], false],
  ['gives similar failures, beside an error that it is not known for', [0], ['similar', 'same'], false],
  ['gives similar failures, and a warning', [0, 2], ['similar', 'same', 'same'], false],
  ['gives only another finding', [0, 1], ['missing', 'same'], false],
])('the cause and a fault that was tried for the first finding and %s', (_name, candidateFor, matches, isCause) => {
  const fault = knownFaults.find(({ id }) => id === 'node-errors') ?? expect.unreachable();
  expect(causesAmong([{ fault, target: 'n1', triedFor: 0, candidateFor }], statesOf(matches))).toEqual(isCause ? ['node-errors:n1'] : []);
});

test.each([
  ['has the finding already, with fewer failures', true, []],
  ['lacks the finding', false, ['node-errors:n1']],
])('the cause if the lab without the fault %s', (_name, hasSameKind, causes) => {
  const fault = knownFaults.find(({ id }) => id === 'node-errors') ?? expect.unreachable();
  const tried = [{ fault, target: 'n1', triedFor: 0, candidateFor: [0] }];
  expect(causesAmong(tried, statesOf(['same']), [{ isMain: true, match: 'missing', hasSameKind }])).toEqual(causes);
});

test.each<[string, number, Match[], boolean]>([
  ['its own finding, and the fault gives another error', 0, ['same', 'same'], true],
  ['the other error, and the fault gives only similar failures', 1, ['similar', 'same'], false],
])('the cause of two findings if the lab without the fault has %s', (_name, inControl, matches, isCause) => {
  const fault = knownFaults.find(({ id }) => id === 'node-errors') ?? expect.unreachable();
  const tried = [{ fault, target: 'n1', triedFor: 0, candidateFor: [0, 1] }];
  const control = statesOf(['missing', 'missing']).map((state, index) => ({ ...state, hasSameKind: index === inControl }));
  expect(causesAmong(tried, statesOf(matches), control)).toEqual(isCause ? ['node-errors:n1'] : []);
});

interface Step {
  readonly adds: string;
  readonly triedFor: number;
  readonly replaces?: string;
  readonly gives: Match[];
}

test.each<[string, Step[], string[]]>([
  [
    'each gives its own error',
    [
      { adds: 'a', triedFor: 0, gives: ['same', 'missing'] },
      { adds: 'b', triedFor: 1, gives: ['same', 'same'] },
    ],
    ['a', 'b'],
  ],
  [
    'the second gives only similar failures',
    [
      { adds: 'a', triedFor: 0, gives: ['same', 'missing'] },
      { adds: 'b', triedFor: 1, gives: ['same', 'similar'] },
    ],
    ['a'],
  ],
  [
    'the first gives only similar failures',
    [
      { adds: 'a', triedFor: 0, gives: ['similar', 'missing'] },
      { adds: 'b', triedFor: 1, gives: ['similar', 'same'] },
    ],
    ['b'],
  ],
  [
    'an error needs both',
    [
      { adds: 'a', triedFor: 0, gives: ['similar', 'missing'] },
      { adds: 'b', triedFor: 1, gives: ['same', 'similar'] },
    ],
    ['a', 'b'],
  ],
  [
    'one gives the error of the fault that it replaces',
    [
      { adds: 'a', triedFor: 0, gives: ['similar', 'same', 'missing'] },
      { adds: 'b', triedFor: 0, replaces: 'a', gives: ['similar', 'same', 'same'] },
    ],
    ['b'],
  ],
  [
    'one replaces a similar fault, and is only similar too',
    [
      { adds: 'a', triedFor: 0, gives: ['same', 'missing', 'missing'] },
      { adds: 'b', triedFor: 1, gives: ['same', 'similar', 'missing'] },
      { adds: 'c', triedFor: 1, replaces: 'b', gives: ['same', 'similar', 'same'] },
    ],
    ['a'],
  ],
])('the causes among faults that are candidates for both errors, if %s', (_name, steps, targets) => {
  const fault = knownFaults.find(({ id }) => id === 'node-errors') ?? expect.unreachable();
  let kept: FaultsWithStates = { faults: [], states: [] };
  for (const { adds, triedFor, replaces, gives } of steps) {
    const faults = [...kept.faults.filter(({ target }) => target !== replaces), { fault, target: adds, triedFor, candidateFor: [0, 1] }];
    const states = statesOf(gives);
    kept = { faults: narrowAddedFaults(kept, { faults, states }), states };
  }
  expect(causesAmong(kept.faults, kept.states)).toEqual(targets.map((target) => `node-errors:${target}`));
});

test.each([
  ['cache-refuses-writes full', 'cache-refuses-writes full', true],
  ['balancer-fails login every-request', 'balancer-fails every-request login', true],
  ['node-completions-fail by-controls', 'node-completions-fail', true],
  ['node-disabled-provider unconfirmed', 'node-disabled-provider', true],
  ['node-comes-and-goes once', 'node-comes-and-goes', true],
  ['node-comes-and-goes once for-good', 'node-comes-and-goes', false],
  ['cache-refuses-writes full', 'cache-refuses-writes read-only', false],
  ['balancer-fails every-request', 'balancer-fails every-request login', false],
  ['node-unreachable', 'node-comes-and-goes', false],
])('the recorded "%s" and the lab\'s "%s" are the same finding: %s', (recorded, inLab, isSame) => {
  const kindOf = (text: string) => {
    const [id = '', ...variants] = text.split(' ');
    return { id, variants };
  };
  expect(isSameKind(kindOf(recorded), kindOf(inLab))).toBe(isSame);
});
