import { omit, once } from 'es-toolkit';
import { expect, test } from 'vitest';
import { unanswered } from '../../testing/checks/outcomes.js';
import { instead, sql } from '../../testing/stored/edits.js';
import { runOf, specFailsOn } from '../../testing/stored/incidents.js';
import { stored } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import { pass } from '../engine/results.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { TestResult } from '../model/test-result.js';
import { type Assessment, assessOnItsDay } from './assess.js';
import { accessThatShows, areTestedAgain, passedTests, type TestsOnNodes, testsThatShow } from './tested-again.js';

const onClone = once(() => assessOnItsDay(stored('node-on-other-database-server@aisbf-3'), allChecks));
const PASSED = pass('it works', []);

function withResults(run: Assessment, resultOf: (judged: JudgedCase) => Partial<TestResult>): Assessment {
  const cases = run.view.cases.map((judged) => ({ ...judged, result: { ...judged.result, ...resultOf(judged) } }));
  return { ...run, view: { ...run.view, cases } };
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
  const later = withResults(onClone(), ({ test }) => (test.node === suspect ? result : PASSED));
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

const specFails = once(() => runOf({ allow: ['spends', 'mutates'], edits: [specFailsOn({ node: 'aisbf-3' })] }));
const namesOf = (tests: TestsOnNodes): readonly string[] => tests.map(({ spec }) => spec);

test.for([
  ['fail', {}, false],
  ['not-applicable', {}, true],
  ['not-evaluated', {}, false],
  ['not-evaluated', { route: 'chat' }, true],
  ['fail', { route: 'chat' }, false],
] as const)('beside a result %s of the same test %j on the same node, a pass counts: %s', ([status, fields, counts]) => {
  const { view } = specFails();
  const passed = view.cases.find(({ test }) => test.check === 'specs') ?? expect.unreachable();
  const other = { ...passed, test: { ...passed.test, ...fields }, result: { ...passed.result, status } };
  expect(namesOf(passedTests({ ...specFails(), view: { ...view, cases: [passed, other] } })).includes('the bot replies')).toBe(counts);
});

test('a store counts unless all its probes failed, and a built-in test is named without its node', () => {
  const names = namesOf(passedTests(runOf({ edits: [instead(sql(), unanswered('store-refused'))] })));
  expect(names).toEqual(expect.arrayContaining(['(Redis)', 'identities/-/ops/-/-/accepted']));
  expect(names).not.toContain('(MySQL)');
});

test.for([
  ['node', 'aisbf-3', true],
  ['node', 'aisbf-1', false],
  ['identity', 'admin', true],
  ['entry', 'direct', true],
  ['provider', 'alpha', false],
] as const)('a failed spec needs itself and its permission, and a test of the suspect %s %s: %s', ([factor, level, isInvolved]) => {
  const finding = { ...findingOf(specFails()), layer: 'cache', culprits: [{ factor, level }] } as const;
  const causes = new Map([...specFails().causes].map(([id, others]) => [id, [...others, finding]]));
  const failed = { spec: 'the bot replies', nodes: ['aisbf-3'] };
  expect(testsThatShow(finding, { ...specFails(), causes })).toEqual([
    failed,
    ...(isInvolved ? [{ ...failed, group: `${factor} ${level}` }] : []),
    { spec: '(--allow spends)', nodes: [''] },
  ]);
});

test.for([
  ['node', 'accepted', []],
  ['cache', 'accepted', ['(Redis)']],
  ['node', 'row', ['(MySQL)']],
] as const)('a finding of the layer %s in the built-in test "%s" needs the stores %j', ([layer, part, stores]) => {
  const { view } = specFails();
  const cases = view.cases.filter(({ test }) => test.check === 'specs' || (test.part === part && test.identity === 'admin'));
  expect(namesOf(accessThatShows({ ...findingOf(specFails()), layer }, view, cases))).toEqual([...stores, '(--allow spends)']);
});
