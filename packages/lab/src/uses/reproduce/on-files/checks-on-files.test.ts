import type { Assessment } from 'aisbf-check';
import { describe, expect, test } from 'vitest';
import { down, nodesAt, rejected, runOf, type Situation } from '../../../../../aisbf-check/testing/stored/incidents.js';
import { labSpec } from '../../../topology/lab-spec.js';
import { recordedResults } from '../recorded-findings.js';
import { noTestLines } from './check-text.js';
import { outcomeIn, tryChecksOnFiles } from './checks-on-files.js';
import { judgeRepair } from './run-checks.js';

const checks = ['node-health', 'identities'];
const run = (situation: Situation): Assessment => runOf({ checks, ...situation });
const rejectsAdmin = (node: string) => rejected({ node, identity: 'admin' });
const broken = run({ edits: [rejectsAdmin('aisbf-2')] });
const recorded = recordedResults(broken, []);
const [finding = expect.unreachable('The run has no finding')] = recorded.findings;
const outcomeOf = (inLab: Assessment) => outcomeIn({ run: inLab, checks }, broken.view, finding, labSpec({ nodes: 3 }));

describe('a finding of checks gets a test', () => {
  test('if the lab has it too', () => {
    expect(outcomeOf(broken).test).toMatchObject({ checks, mustPass: ['identities'] });
  });

  test.each([
    ['is healthy', {}, /its checks pass/],
    ['has it on another node', { edits: [rejectsAdmin('aisbf-3')] }, /fails in another way: .*aisbf-3/],
    ['has another finding on that node', { edits: [down(2)] }, /fails in another way: .*aisbf-2/],
    ['does not run the check', { checks: ['node-health'] }, /do not apply/],
  ])('not if the lab %s', (_case, situation, why) => {
    const outcome = outcomeOf(run(situation));
    expect(outcome.test).toBeUndefined();
    expect(noTestLines([outcome])).toEqual([expect.stringMatching(why)]);
  });

  const ofCustomCheck = finding.cases.map((one) => ({ ...one, cell: { ...one.cell, check: 'our-own' } }));
  test.each([
    ['is a warning beside an error', { ...finding, isMain: false }, /it is a warning/],
    ['comes from a custom check', { ...finding, cases: ofCustomCheck }, /custom checks/],
  ])('not if it %s, and no lab is started for it', async (_case, one, why) => {
    const { outcomes } = await tryChecksOnFiles(broken.view, { ...recorded, findings: [one] }, () => expect.unreachable('A lab started'));
    expect(noTestLines(outcomes)).toEqual([expect.stringMatching(why)]);
  });
});

test.each([
  ['the check passes', {}, 'passed', /^The check identities passed/],
  ['the finding remains', { edits: [rejectsAdmin('aisbf-2')] }, 'failed', /did not pass.*finding .*aisbf-2.*advice/s],
  ['the failure moves to another node', { edits: [rejectsAdmin('aisbf-3')] }, 'failed', /did not pass.*aisbf-3/s],
  ['another failure hides the finding', { edits: [down(2)] }, 'failed', /did not/],
  ['the check does not run', { checks: ['node-health'] }, 'failed', /did not run the tests that had failed/],
  ['the check leaves out the test that had failed', { nodes: nodesAt('10.0.0.1') }, 'failed', /did not run the tests that had failed/],
] satisfies readonly [string, Situation, string, RegExp][])('the test of a finding, if %s', (_case, situation, status, report) => {
  const tested = outcomeOf(broken).test ?? expect.unreachable('The finding has no test');
  expect(judgeRepair(tested, run(situation))).toEqual({ status, report: expect.stringMatching(report) });
});
