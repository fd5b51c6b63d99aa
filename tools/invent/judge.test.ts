import type { Suspect } from 'aisbf-check';
import { expect, it } from 'vitest';
import { drawFailures } from './draw.js';
import type { Pattern } from './failure.js';
import { judge } from './judge.js';
import { SCHEDULES } from './schedules.js';

const link = { names: ['node a'], farEnd: 'store mysql', patterns: ['every-nth', 'some'] } as const;
const node: Suspect = { factor: 'node', level: 'a' };
const mysql: Suspect = { factor: 'store', level: 'mysql' };
const said = (pattern: Pattern, ...culprits: readonly Suspect[]) => ({ culprits, pattern, layer: null });

it('naming only the far end of a link is a false positive', () => {
  expect(judge([said('some', node, mysql)], 1, link)).toMatchObject({ isPatternRight: true, isPatternExact: false, innocent: [] });
  expect(judge([said('some', mysql)], 1, link)).toMatchObject({
    isComponentRight: false,
    isPatternRight: false,
    innocent: ['store mysql'],
  });
});

it('a wrong pattern leaves the component right, and only exit code 0 without a finding is silent', () => {
  expect(judge([said('slow', node)], 0, link)).toMatchObject({ isComponentRight: true, isPatternRight: false, isSilentPass: false });
  expect([0, 2].map((exitCode) => judge([], exitCode, link).isSilentPass)).toEqual([true, false]);
});

it('a longer draw continues a shorter one, and reaches every pattern', () => {
  expect(drawFailures(1, 500).slice(0, 20)).toEqual(drawFailures(1, 20));
  expect(drawFailures(2, 20)).not.toEqual(drawFailures(1, 20));
  expect(new Set(drawFailures(1, 500).map(({ pattern }) => pattern))).toEqual(new Set(Object.keys(SCHEDULES)));
});

it('the mildest strength of a pattern of chance or time affects more than 5 % of the requests', () => {
  for (const failure of drawFailures(1, 100).filter(({ pattern }) => /some|nth|outages|pauses|worker/.test(pattern))) {
    const schedule = SCHEDULES[failure.pattern]({ ...failure, strength: 0 });
    const arrivals = Array.from({ length: 1000 }, (_, nth) => ({
      nth,
      atMs: 10 * nth,
      idleMs: 10,
      connection: {},
      othersUnderWay: 0,
      bytes: 0,
    }));
    expect(arrivals.filter(schedule).length, failure.name).toBeGreaterThan(50);
  }
});
