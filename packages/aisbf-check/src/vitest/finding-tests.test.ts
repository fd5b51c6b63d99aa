import { expect, test } from 'vitest';
import { runOf, specFailsOn } from '../../testing/stored/incidents.js';
import { stored } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import { assessOnItsDay } from '../run/assess.js';
import { CaseOutcomes } from './case-outcomes.js';
import { expectNoFindings } from './expect-no-findings.js';
import { findingTests } from './finding-tests.js';

const run = assessOnItsDay(stored('node-on-sqlite@aisbf-2'), allChecks);
const outcomes = new CaseOutcomes(run, { withAllure: true });
const finding = run.document.findings[0] ?? expect.unreachable();
// The record's nodes have random names.
const brokenNode = finding.culprits[0]?.level;
const withFinding = (changes: Partial<typeof finding>) => ({ ...run.document, findings: [{ ...finding, ...changes }] });
const warning = withFinding({ severity: 'warning' });

test('a finding is a failed test, with the test cases that it explains and a history in Allure', () => {
  const { name, outcome, cases } = findingTests(outcomes)[0] ?? expect.unreachable();
  expect(name).toBe(`finding: ${brokenNode} does not use the shared database`);
  expect(outcome).toMatchObject({ state: 'failed', allure: { historyId: `finding/node-on-another-database/${brokenNode}` } });
  expect(outcome.message).toMatch(/^ERROR .*first check.*next +curl/s);
  expect(cases).toContain(`shared-database/${brokenNode}/-/-/-/-`);
  expect(cases.map((id) => outcomes.resultOf(id)?.status)).not.toContain('pass');
});

test('a warning is skipped with its advice, unless warnings fail the run', () => {
  const outcomeWith = (failOn?: 'warning') =>
    findingTests(new CaseOutcomes({ ...run, document: warning }, { withAllure: false, failOn }))[0]?.outcome;
  expect(outcomeWith()).toMatchObject({ state: 'skipped', message: `warning: ${finding.firstCheck}` });
  expect(outcomeWith('warning')?.state).toBe('failed');
});

test("a check's test case has its time, the command that repeats it, and no label that Allure sets itself", () => {
  const outcomeWith = (status: string) =>
    outcomes.outcomeOf(
      run.view.cases.find(({ test, result }) => test.check === 'shared-database' && result.status === status)?.id ?? expect.unreachable(),
    );
  expect(outcomeWith('pass')).toMatchObject({ state: 'passed', durationMs: expect.any(Number) });
  const { state, message, allure } = outcomeWith('fail');
  expect([state, message]).toEqual(['failed', expect.stringMatching(/Repeat it with: aisbf-check diagnose .*--check shared-database/)]);
  expect(allure?.labels.map(({ name }) => name).filter((name) => ['finding', 'framework'].includes(name))).toEqual(['finding']);
});

test.for([
  ['a real cluster', {}, 'vitest run'],
  ['a lab that stays up', { lab: { options: {} } }, 'vitest run'],
  [
    'a lab that has ended',
    { lab: { options: { cluster: ['shop.yaml'] }, endsWithCommand: true } },
    'aisbf-check lab --cluster shop.yaml -- diagnose --spec',
  ],
] as const)('a spec that failed in %s is repeated there', ([, keys, command]) => {
  const failed = runOf({ ...keys, checks: ['specs'], edits: [specFailsOn({ node: 'aisbf-1' })] });
  const { id } = failed.view.cases.find(({ result }) => result.status === 'fail') ?? expect.unreachable();
  const { message } = new CaseOutcomes(failed, { withAllure: false, commandForSpec: () => 'vitest run' }).outcomeOf(id);
  expect(message).toContain(`Repeat it with: ${command}`);
});

test('expectNoFindings lists errors, but no warnings', () => {
  expect(() => expectNoFindings(withFinding({}))).toThrow(/there is one:\nnode-on-another-database: .*first check: /s);
  expect(() => expectNoFindings(warning)).not.toThrow();
});

test('expectNoFindings names the checks of an inconclusive run', () => {
  const cells = { pass: 0, fail: 0, unknown: 0, notEvaluated: 0 };
  const checks = (['pass', 'unknown', 'not-evaluated'] as const).map((verdict) => ({ id: verdict, verdict, cells, reason: null }));
  expect(() => expectNoFindings({ ...run.document, findings: [], verdict: 'unknown', checks })).toThrow(
    /evaluated: unknown, not-evaluated$/,
  );
});
