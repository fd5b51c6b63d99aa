import type { Assessment } from 'aisbf-check/runs';
import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import { describe, expect, test } from 'vitest';
import { down, nodesAt, rejected, runOf, type Situation } from '../../../../../aisbf-check/testing/stored/incidents.js';
import { labSpec } from '../../../topology/lab-spec.js';
import { shapeWithoutFiles } from '../plan-reproduction.js';
import { recordedResults } from '../recorded-findings.js';
import { areFilesCleared, noTestLines } from './check-text.js';
import { outcomeIn, tryChecksOnFiles, withControls } from './checks-on-files.js';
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

  const ofCustomCheck = finding.cases.map((one) => ({ ...one, test: { ...one.test, check: 'our-own' } }));
  test.each([
    ['is a warning beside an error', { ...finding, isMain: false }, /it is a warning/],
    ['comes from a custom check', { ...finding, cases: ofCustomCheck }, /custom checks/],
  ])('not if it %s, and no lab is started for it', async (_case, one, why) => {
    const start = () => expect.unreachable('A lab started');
    const { outcomes } = await tryChecksOnFiles(broken.view, { ...recorded, findings: [one] }, start, start);
    expect(noTestLines(outcomes)).toEqual([expect.stringMatching(why)]);
  });
});

describe("a lab without the team's files", () => {
  const OTHER_RELEASE = '0.99.92';
  const healthy = run({});
  const controlled = (release: string, control: Assessment | undefined, onDefault = control) =>
    withControls([outcomeOf(broken)], [finding], broken.view, release, async (_checks, tried) => (tried === release ? control : onDefault));

  test.each([
    ['is healthy', healthy],
    ['has the finding on another node', run({ edits: [rejectsAdmin('aisbf-3')] })],
    ['cannot run', undefined],
  ])('leaves the finding its test if it %s', async (_case, control) => {
    const outcomes = await controlled(OTHER_RELEASE, control);
    expect(outcomes).toEqual([outcomeOf(broken)]);
    expect(areFilesCleared(outcomes)).toBe(false);
  });

  test.each([
    ['on the default release', DEFAULT_RELEASE, broken, /so your files are not the cause$/],
    ['on both releases', OTHER_RELEASE, broken, /so your files are not the cause$/],
    ['on a release, and another one on the default', OTHER_RELEASE, run({ edits: [down(2)] }), /so your files are not the cause$/],
    ['only on the recorded release', OTHER_RELEASE, healthy, /not the cause, but the release: .* on AISBF 0\.99\.92, and not on/],
  ])('takes the test if it has the finding %s', async (_case, release, onDefault, why) => {
    const outcomes = await controlled(release, broken, onDefault);
    expect(noTestLines(outcomes)).toEqual([expect.stringMatching(why)]);
    expect(areFilesCleared(outcomes)).toBe(true);
  });

  test("has each route that a spec names, whether or not the team's nodes have it, and no other of theirs", () => {
    const { view } = healthy;
    const [spec = expect.unreachable('The cluster has no spec')] = view.ctx.cluster.specs ?? [];
    const steps = spec.steps.map((step) =>
      step.action.kind === 'chat' ? { ...step, action: { ...step.action, model: 'rotation/lost' } } : step,
    );
    expect(shapeWithoutFiles(view, [{ ...spec, steps }]).spec.rotations).toEqual([{ id: 'lost', members: [expect.anything()] }]);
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
