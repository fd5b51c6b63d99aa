// The table of what counts as fixed is in packages/nightly/src/history/fixed.test.ts. These are the parts that only `replay` has.
import { once } from 'es-toolkit';
import { expect, test } from 'vitest';
import { alphaFailsOn, down, nodeAt, nodesAt, podsAt, runOf, specFailsOn, storedGate } from '../../../testing/stored/incidents.js';
import type { Finding } from '../../model/finding.js';
import type { TestResult } from '../../model/test-result.js';
import type { Assessment } from '../../report/assessment.js';
import { type CaseFilters, chooseFindings } from './chosen-findings.js';
import { exitCodeOf, verify } from './verify.js';

const verified = (recorded: Assessment, replay: Assessment, filters: CaseFilters = {}) =>
  verify(chooseFindings(recorded, filters), [], { recorded, replay });

const twoFaults = once(() => storedGate('two-faults'));
const healthy = once(() => storedGate('healthy'));
const findingOf = ({ document }: Assessment, index = 0): Finding => document.findings[index] ?? expect.unreachable();
const withFindings = (run: Assessment, ...findings: Finding[]): Assessment => ({ ...run, document: { ...run.document, findings } });

/** Gives a test case another result and cause. Without a result, the run lacks the test case. */
function withCase(run: Assessment, id: string, result?: Partial<TestResult>, cause?: Finding): Assessment {
  const cases = run.view.cases
    .filter((one) => one.id !== id || result)
    .map((one) => (one.id === id ? { ...one, result: { ...one.result, ...result } } : one));
  return { ...run, view: { ...run.view, cases }, causes: new Map(cause ? [...run.causes, [id, [cause]]] : run.causes) };
}

const LISTING = 'same-inventory/aisbf-1/-/-/-/models';
const SPEC = 'specs/aisbf-1/admin/-/direct/the%20bot%20replies';
const FAILED = { status: 'fail', code: 'no-answer' } as const;

test.for([
  [LISTING, undefined, 'fixed'],
  [LISTING, { status: 'not-applicable' }, 'fixed'],
  [LISTING, { status: 'not-evaluated', data: { because: 'effect-not-allowed' } }, 'fixed'],
  [LISTING, { status: 'not-evaluated', data: { because: 'not-a-caller' } }, 'fixed'],
  [LISTING, { status: 'not-evaluated' }, 'cannot-replay'],
  [LISTING, FAILED, 'different'],
  [SPEC, { status: 'not-applicable' }, 'cannot-replay'],
] as const)('if the other tests pass, %s with the result %j leaves its finding %s', ([id, result, outcome]) => {
  expect(verified(twoFaults(), withCase(healthy(), id, result)).findings[0]).toMatchObject({ outcome, why: '' });
});

test.for([
  [[{ factor: 'node', level: 'aisbf-3' }], 'fixed'],
  [
    [
      { factor: 'spec', level: 'bot' },
      { factor: 'provider', level: 'alpha' },
    ],
    'fixed',
  ],
  [[{ factor: 'node', level: 'aisbf-1' }], 'different'],
  [[{ factor: 'spec', level: 'bot' }], 'different'],
  [[{ factor: 'everything', level: '' }], 'different'],
] as const)('a test that now fails because of %j leaves its finding %s, and the replay red', ([culprits, outcome]) => {
  const verification = verified(twoFaults(), withCase(healthy(), SPEC, FAILED, { ...findingOf(twoFaults(), 1), culprits }));
  expect([verification.findings[0]?.outcome, exitCodeOf(verification)]).toEqual([outcome, 1]);
});

test.for([
  ['is back', 'error', {}, 'still-fails'],
  ['is only a warning now', 'error', { severity: 'warning' }, 'fixed'],
  ['is a warning as before', 'warning', {}, 'still-fails'],
  ['has moved', 'error', { culprits: [{ factor: 'node', level: 'aisbf-2' }] }, 'different'],
  ['has moved as a warning', 'error', { severity: 'warning', culprits: [{ factor: 'node', level: 'aisbf-2' }] }, 'fixed'],
] as const)('a finding whose tests pass %s', ([, severity, change, outcome]) => {
  const finding = { ...findingOf(twoFaults()), severity };
  const { findings, cases } = verified(withFindings(twoFaults(), finding), withFindings(healthy(), { ...finding, ...change }));
  expect(findings).toEqual([{ id: finding.id, title: finding.title, outcome, why: outcome === 'different' ? finding.title : '' }]);
  expect(cases.map((one) => one.outcome)).toEqual(['fixed', 'fixed', 'fixed', 'fixed']);
});

test.for([{}, { testCase: ['shared-cache/aisbf-3/-/-/-/write'] }])(
  'tests that pass without their store prove nothing, with the filters %j',
  (filters) => {
    const { view } = healthy();
    const { redis: _, ...cluster } = view.ctx.cluster;
    const { cases } = verified(twoFaults(), { ...healthy(), view: { ...view, ctx: { ...view.ctx, cluster } } }, filters);
    expect(cases.at(-1)).toMatchObject({ outcome: 'cannot-replay', why: expect.stringContaining('(Redis)') });
  },
);

test('a finding says why passing tests do not show its repair, or what was removed', () => {
  const why = (recorded: Assessment, replay: Assessment) => verified(recorded, replay).findings[0]?.why;
  const red = runOf({ nodes: nodesAt('a', 'b'), edits: [down(2)] });
  const nodes = [nodeAt(1, 'a'), nodeAt(3, 'c')];
  expect(why(red, runOf({ nodes }))).toBe('removed or replaced: node aisbf-2');
  expect(why(red, runOf({ nodes: nodesAt('a', 'c') }))).toBe('removed or replaced: the former address of aisbf-2');
  expect(why(red, runOf({ nodes, file: 'other.yaml' }))).toContain('the same cluster file');
  expect(why(red, runOf({ nodes: nodesAt('c', 'd'), entry: { url: 'http://lab' } })), 'another cluster has replaced nothing').toBe('');
  const { cases } = verified(runOf({ ...podsAt(['a', 'b']), edits: [down(2)] }), runOf(podsAt(['a'])));
  expect(cases[0]?.why).toMatch(/^aisbf-2 left DNS.* set count/);
});

test('a route that passes without a chat with its broken member proves nothing', () => {
  const replay = runOf({ edits: [(stored) => (stored.question.step === undefined ? alphaFailsOn({})(stored) : undefined)] });
  const { cases } = verified(runOf({ edits: [alphaFailsOn({})] }), withFindings(replay));
  expect(cases[0]).toMatchObject({ outcome: 'cannot-replay', why: expect.stringContaining('(provider alpha)') });
});

test('only a green run verifies a finding without tests', () => {
  const recorded = withFindings(healthy(), { ...findingOf(twoFaults()), id: 'waiver-expired', culprits: [] });
  expect([healthy(), twoFaults(), withFindings(twoFaults())].map((replay) => verified(recorded, replay).findings[0])).toMatchObject([
    { outcome: 'fixed' },
    { outcome: 'cannot-replay', why: expect.stringContaining(findingOf(twoFaults()).title) },
    { outcome: 'cannot-replay', why: expect.stringContaining('inconclusive') },
  ]);
});

test.for([
  [{}, 6, 2, 1],
  [{ node: ['aisbf-1', 'aisbf-2'] }, 4, 1, 0],
  [{ node: ['aisbf-3'] }, 2, 1, 1],
  [{ testCase: [SPEC] }, 1, 0, 0],
  [{ via: 'direct' }, 6, 2, 1],
  [{ via: 'balancer' }, 0, 0, 0],
] as const)('after the repair of aisbf-1, the filters %j verify %i tests and %i findings, with exit code %i', ([filters, ...expected]) => {
  const verification = verified(twoFaults(), storedGate('one-of-two-repaired'), filters);
  expect([verification.cases.length, verification.findings.length, exitCodeOf(verification)]).toEqual(expected);
});

test('errors are chosen before warnings, and warnings before waived findings, unless the user names the tests', () => {
  const [error, second] = [findingOf(twoFaults()), findingOf(twoFaults(), 1)];
  const warning: Finding = { ...second, severity: 'warning' };
  const waived: Finding = { ...error, waived: { reason: 'known', expires: '2999-01-01' } };
  const chosen = (findings: Finding[], filters = {}) =>
    chooseFindings(withFindings(twoFaults(), ...findings), filters).map(({ finding }) => finding);
  expect([chosen([error, warning]), chosen([waived, warning]), chosen([waived])]).toEqual([[error], [warning], [waived]]);
  expect(chosen([error, warning], { testCase: [SPEC, 'shared-cache/aisbf-3/-/-/-/write'] })).toEqual([error, warning]);
});

test('an error is new only if the record has neither it nor its failures', () => {
  const red = runOf({ edits: [specFailsOn({ node: 'aisbf-1' })] });
  const finding = findingOf(red);
  const newErrors = (recorded: Assessment, replay = red) => verify([], [], { recorded, replay }).newErrors;
  expect(newErrors(healthy())).toEqual([{ id: finding.id, title: finding.title }]);
  expect(newErrors(withFindings(healthy(), { ...finding, severity: 'warning' }))).toHaveLength(1);
  expect(newErrors(withFindings(healthy(), finding))).toEqual([]);
  expect(newErrors(withCase(healthy(), SPEC, FAILED))).toEqual([]);
  expect(newErrors(withCase(healthy(), SPEC, { status: 'unknown' }, finding))).toEqual([]);
  expect(newErrors(healthy(), withFindings(red, { ...finding, severity: 'warning' }))).toEqual([]);
});

test('a failure without a finding is verified by its worst repeat', () => {
  const recorded = runOf({ ...podsAt(['a']), edits: [specFailsOn({})] });
  const replay = runOf({ ...podsAt(['b', 'c']), edits: [specFailsOn({ node: 'aisbf-2' })] });
  const failures = recorded.view.cases.filter(({ id }) => id === SPEC);
  expect(verify([], failures, { recorded, replay }).cases).toMatchObject([{ id: SPEC, outcome: 'still-fails' }]);
});
