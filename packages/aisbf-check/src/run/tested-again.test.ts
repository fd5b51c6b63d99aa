import { omit, once } from 'es-toolkit';
import { expect, test } from 'vitest';
import { stored } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import { pass } from '../engine/results.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { TestResult } from '../model/test-result.js';
import { type Assessment, assessOnItsDay } from './assess.js';
import { areTestedAgain, passedTests, testsThatShow } from './tested-again.js';

const onClone = once(() => assessOnItsDay(stored('node-on-other-database-server@aisbf-3'), allChecks));
const PASSED = pass('it works', []);

function withResults(run: Assessment, resultOf: (testCase: JudgedCase) => Partial<TestResult>): Assessment {
  const cells = run.view.cells.map((testCase) => ({ ...testCase, verdict: { ...testCase.verdict, ...resultOf(testCase) } }));
  return { ...run, view: { ...run.view, cells } };
}

const findingOf = ({ document }: Assessment) => document.findings[0] ?? expect.unreachable('the run has no finding');
const resolves = (later: Assessment, red: Assessment): boolean => areTestedAgain(testsThatShow(findingOf(red), red), passedTests(later));

test.for([
  [{ status: 'pass' }, true],
  [{ status: 'not-applicable', data: { because: 'not-cached' } }, true],
  [{ status: 'not-applicable', data: { because: 'may-fill-cache' } }, false],
  [{ status: 'not-evaluated' }, false],
  [{ status: 'unknown' }, false],
  [{ status: 'fail', code: 'no-answer' }, false],
] as const)('the result %j on the suspect resolves a finding of checks: %s', ([result, expected]) => {
  const suspect = findingOf(onClone()).culprits[0]?.level;
  const later = withResults(onClone(), ({ cell }) => (cell.node === suspect ? result : PASSED));
  expect(resolves(later, onClone())).toBe(expected);
});

test('tests that pass without the store or the permission that showed a finding do not resolve it', () => {
  const green = withResults(onClone(), () => PASSED);
  const { ctx } = green.view;
  const weaker = [omit(ctx.cluster, ['mysql']), { ...ctx.cluster, allow: [] }];
  const runs = weaker.map((cluster) => ({ ...green, view: { ...green.view, ctx: { ...ctx, cluster } } }));
  expect(runs.map((later) => resolves(later, onClone()))).toEqual([false, false]);
});

test('routes that pass without their broken member do not resolve its finding', () => {
  const red = assessOnItsDay(stored('node-disabled-provider@aisbf-1-alpha'), allChecks);
  const needed = testsThatShow(findingOf(red), red);
  const passed = [...needed.filter(({ group }) => group !== undefined), ...passedTests(red)];
  const suspects = findingOf(red).culprits.map(({ level }) => level);
  expect(areTestedAgain(needed, passed)).toBe(false);
  expect(areTestedAgain(needed, [...passed, { spec: '(provider alpha)', nodes: suspects }])).toBe(true);
});
