import { omit } from 'es-toolkit';
import { expect, it } from 'vitest';
import { aCheck } from '../../testing/report/a-view.js';
import { caseWith, findingWith, SPEC_ON_N1, viewWith, WAIVED } from '../../testing/specs/policy-view.js';
import { healthy } from '../../testing/stored/records.js';
import type { Comparison } from '../changes/against/comparison.js';
import { specs } from '../checks/verify/specs/check.js';
import type { Cluster } from '../cluster-file/cluster.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import type { Spec } from '../model/spec.js';
import type { RunRecord, RunStarted } from '../record/events.js';
import { blockingNodeChange } from './node-changes.js';
import { canPass, isExcused, requiredChecks, unmetChecks } from './required-checks.js';
import { settle } from './settle.js';

const { started, ended = expect.unreachable() } = healthy();
const SHARD = { shard: { index: 1, of: 2, run: 'seed' } };
const PLANNED = { type: 'planned' as const, cells: [], notApplicable: [], worstCase: { requests: 0, completions: 0 } };
const HEALTH = caseWith({ check: 'node-health', node: 'n1' }, 'pass');
const FAILED = caseWith(SPEC_ON_N1, 'fail');
const NOT_APPLICABLE = caseWith(SPEC_ON_N1, 'not-applicable');
const checksNamed = (...ids: string[]) => ids.map((id) => ({ id, version: specs.version }));

function runWith(cases: readonly JudgedCase[], cluster: Partial<Cluster> = {}, more: Partial<RunStarted> = {}) {
  return viewWith(cases, cluster, { planned: PLANNED, started: { ...started, checks: checksNamed('node-health', 'specs'), ...more } });
}

it.each<[string[], string[], boolean, boolean]>([
  [[], [], false, false],
  [['n1'], [], true, false],
  [['n1'], [], false, true],
  [['n1', 'n2'], [], true, true],
  [['n1'], ['n4'], true, true],
])(
  'if %j leave and %j join 3 nodes of which 2 are needed (failure explained: %s), the run is blocked: %s',
  (left, joined, isExplained, isBlocked) => {
    const dns = [{ id: 'pods', url: 'https://pods.test', count: 2, addresses: ['a', 'b', 'c'] }];
    const view = viewWith([HEALTH, FAILED], { dns }, { ended: { ...ended, dnsChanges: [{ id: 'pods', left, joined }] } });
    expect(blockingNodeChange(view, new Set(isExplained ? [FAILED.id] : [])) !== undefined).toBe(isBlocked);
  },
);

it('a check can pass if all effects of one of its alternatives are allowed', () => {
  const { ctx } = viewWith([], { allow: ['spends'] });
  expect(canPass(aCheck('a', [['mutates'], ['read', 'spends']]), ctx)).toBe(true);
  expect(canPass(aCheck('a', [['mutates', 'spends']]), ctx)).toBe(false);
});

it.each<[Partial<Cluster>, Partial<RunStarted>, string[]]>([
  [{}, { selection: { check: [] } }, ['node-health', 'specs']],
  [{}, { checks: checksNamed('specs', 'without-cases') }, ['specs']],
  [{ require: ['specs'] }, {}, ['specs', 'node-health']],
  [{ require: ['a'] }, {}, ['a', 'specs']],
  [{ require: ['specs', 'a'] }, {}, ['specs', 'a']],
  [{ require: ['a', 'b'] }, { selection: { check: ['specs'] }, unknownChecks: ['b'] }, ['b', 'specs']],
])('with %j, a run with %j requires %j', (cluster, more, required) => {
  expect(requiredChecks(runWith([HEALTH, FAILED], cluster, more), [])).toEqual(required);
});

const UNSENT = caseWith(SPEC_ON_N1, 'not-evaluated');
const EXCUSED = caseWith(SPEC_ON_N1, 'not-evaluated', { because: 'not-a-caller' });

it.each<[string, JudgedCase[], Partial<RunStarted>, string[]]>([
  ['no test', [], {}, ['it has no test on this cluster']],
  ['no test in a shard', [], SHARD, []],
  ['no applicable test', [NOT_APPLICABLE], {}, ['made up']],
  ['only skipped tests', [NOT_APPLICABLE, EXCUSED], {}, ['every spec is skipped']],
  ['only skipped tests in a shard', [NOT_APPLICABLE, EXCUSED], SHARD, []],
  ['a test that should have been sent', [NOT_APPLICABLE, UNSENT], {}, []],
])('required specs with %s are reported only if the whole run had nothing to evaluate', (_, cases, more, reasons) => {
  expect(unmetChecks(runWith(cases, { require: ['specs'] }, more), []).map(({ why }) => why)).toEqual(reasons);
});

it.each<[string, string[], boolean]>([
  ['budget', [], true],
  ['budget', ['failover'], false],
  ['interrupted', [], false],
  ['observer-failed', [], false],
  ['store-unreachable', [], false],
])('a check of the route of a spec, skipped as %s with require: %j, is excused: %s', (because, require, expected) => {
  const view = viewWith([], { require });
  const specRoutes = [{ id: 'r', model: 'alpha/m', identities: ['ops'], expect: { status: 200 }, isFromSpecs: true as const }];
  const skipped = caseWith({ check: 'failover', route: 'r' }, 'not-evaluated', { because });
  const judged = { ...skipped, result: { ...skipped.result, code: because } };
  expect(isExcused(judged, { ...view, ctx: { ...view.ctx, specRoutes } })).toBe(expected);
});

it.each<[Partial<RunStarted>, string[]]>([
  [{}, Array(3).fill('noResult')],
  [SHARD, Array(3).fill('deselected')],
  [{ checks: [...checksNamed('node-health'), { id: 'specs', version: 0 }] }, []],
])('in a run with %j, the declared tests that it lacks count as %j', (more, standings) => {
  const view = runWith([caseWith({ ...SPEC_ON_N1, vantage: 'office' }, 'pass')], {}, more);
  const { tests } = settle({ view, findings: [], explained: new Set(), checks: [specs] });
  expect(tests.map(({ standing }) => standing)).toEqual(['passed', ...standings]);
});

const KINDS = {
  error: findingWith(),
  warning: findingWith({ id: 'stray-keys', severity: 'warning' }),
  waived: findingWith({ id: 'node-unreachable', waived: WAIVED }),
} satisfies Record<string, Finding>;

it.each<[(keyof typeof KINDS)[], (keyof typeof KINDS)[], string]>([
  [['warning'], [], 'warning'],
  [['warning', 'waived'], [], 'waived'],
  [['error', 'waived'], [], 'failed'],
  [['waived'], ['error'], 'waived'],
  [[], ['waived'], 'waived'],
  [[], ['waived', 'error'], 'failed'],
])('a failure with the findings %j, beside %j, counts as %s', (own, others, standing) => {
  const findings = [...own, ...others].map((kind) => KINDS[kind]);
  const causes = own.map((kind) => ({ finding: KINDS[kind], cases: [FAILED.id] }));
  expect(settle({ view: runWith([FAILED]), findings, causes, explained: new Set([FAILED.id]), checks: [] }).tests).toMatchObject([
    { standing },
  ]);
});

const settled = (view: RunView, more: Partial<Parameters<typeof settle>[0]> = {}) =>
  settle({ view, findings: [], explained: new Set(), checks: [], ...more });
const withRecord = (view: RunView, record: Partial<RunRecord>): RunView => ({ ...view, record: { ...view.record, ...record } });
const specsWith = (keys: Partial<Spec>) => ({ specs: (viewWith([]).ctx.cluster.specs ?? []).map((spec) => ({ ...spec, ...keys })) });
const explainedBy = (finding: Finding, { id }: JudgedCase) => ({
  findings: [finding],
  causes: [{ finding, cases: [id] }],
  explained: new Set([id]),
});
const FORBIDDEN = caseWith(SPEC_ON_N1, 'not-evaluated', { because: 'effect-not-allowed' });

it.each([
  [[], 0],
  [['b'], 2],
])('if the nodes %j join a run whose tests all pass, it exits with %i', (joined, exitCode) => {
  const view = runWith([HEALTH], { dns: [{ id: 'pods', url: 'https://pods.test', addresses: ['a'] }] });
  expect(settled(withRecord(view, { ended: { ...ended, dnsChanges: [{ id: 'pods', left: [], joined }] } })).exitCode).toBe(exitCode);
});

it.each([
  ['store-denied', 'noResult', 2],
  ['refused', 'warning', 0],
])('a warning that explains the store error %s leaves the test as %s', (errorClass, standing, exitCode) => {
  const open = caseWith(HEALTH.test, 'unknown', { class: errorClass });
  const judged = { ...open, result: { ...open.result, code: 'store-access' } };
  const view = runWith([judged, caseWith(SPEC_ON_N1, 'pass')]);
  expect(settled(view, explainedBy(KINDS.warning, judged))).toMatchObject({ tests: [{ standing }, { standing: 'passed' }], exitCode });
});

it.each([
  [{}, 'warning'],
  [{ failsOptionalChecks: true }, 'warning'],
  [{ failOn: 'warning' }, 'failed'],
] as const)('with %j, a failed spec of the severity warning counts as %s', (options, standing) => {
  expect(settled(runWith([FAILED], specsWith({ severity: 'warning' })), options).tests).toMatchObject([{ standing }]);
});

it.each([
  ['warning', 0],
  ['inconclusive', 2],
] as const)('a gap with the effect %s in the comparison of two clusters gives exit code %i', (worst, exitCode) => {
  const notCompared = (['none', worst] as const).map((effect) => ({ topic: 'shared-database' as const, reason: 'not read', effect }));
  const lists = { equal: [], differences: [], shared: [], unusedAcceptances: [], acceptLines: [], notes: [] };
  const comparison: Comparison = { candidate: 'a', reference: 'b', source: 'b.yaml', readAt: started.at, notCompared, ...lists };
  expect(settled(runWith([HEALTH]), { comparison }).exitCode).toBe(exitCode);
});

it.each<[string, string, JudgedCase, Partial<Cluster>]>([
  ['lacks a permission', 'skipped', FORBIDDEN, {}],
  ['is required and lacks a permission', 'noResult', FORBIDDEN, { require: ['specs'] }],
  ['was not sent for another reason', 'noResult', UNSENT, {}],
  ['says skip', 'skipped', UNSENT, specsWith({ skip: 'later' })],
  ['is only a warning and was not sent', 'skipped', UNSENT, specsWith({ severity: 'warning' })],
  ['does not apply', 'skipped', NOT_APPLICABLE, {}],
])('a spec that %s counts as %s', (_, standing, judged, cluster) => {
  expect(settled(runWith([judged, HEALTH], cluster)).tests).toMatchObject([{ standing, isDeclared: true }, { isDeclared: false }]);
});

it.each([
  ['n1', 'waived'],
  ['n2', 'noResult'],
])('with a waiver for n1, an unsent spec on %s counts as %s', (node, standing) => {
  const judged = caseWith({ ...SPEC_ON_N1, node }, 'not-evaluated');
  expect(settled(runWith([judged]), { findings: [KINDS.waived], explained: new Set([judged.id]) }).tests).toMatchObject([{ standing }]);
});

it('a failure is tolerated if the baseline marks its finding after the diagnosis', () => {
  const findings = [{ ...KINDS.error, waived: WAIVED }];
  expect(settled(runWith([FAILED]), { ...explainedBy(KINDS.error, FAILED), findings }).exitCode).toBe(0);
});

it('a run without a result passes only as an empty shard, or where it may test nothing', () => {
  const view = runWith([NOT_APPLICABLE]);
  expect(settled(view).exitCode).toBe(2);
  expect(settled(view, { mayTestNothing: true }).exitCode).toBe(0);
  expect(settled(withRecord(view, { planned: { ...PLANNED, share: { places: [], of: 1 } } })).exitCode).toBe(0);
});

it('a merged run that lacks a shard does not pass, and reports no check as empty', () => {
  const view = withRecord(runWith([HEALTH], { require: ['specs'] }), { merged: { by: 'shard', parts: [runWith([], {}, SHARD).record] } });
  expect(settled(view).exitCode).toBe(2);
  expect(unmetChecks(view, [])).toEqual([]);
});

it('a run that ended before its plan does not pass, and lists the declared tests that it lacks', () => {
  const empty = runWith([]);
  const view = { ...empty, record: omit(empty.record, ['planned']) };
  const result = { code: 'withheld', reason: 'the run did not include this test', evidence: [], data: { because: 'not-asked' } };
  expect(settled(view, { checks: [specs] }).tests[0]).toMatchObject({ standing: 'noResult', isDeclared: true, judged: { result } });
  expect(settled(view).exitCode).toBe(2);
  expect(unmetChecks(view, [specs])).toEqual([]);
});

it('the declared tests that a small budget left out of the plan count as deselected', () => {
  const view = withRecord(runWith([]), { planned: { ...PLANNED, completionsForAll: 9 } });
  expect(settled(view, { checks: [specs] }).tests[0]?.standing).toBe('deselected');
});

it('if no selected test ran, only those that lack a permission count as forbidden', () => {
  const cases = [FORBIDDEN, caseWith({ ...SPEC_ON_N1, node: 'n2' }, 'not-evaluated'), caseWith(HEALTH.test, 'not-applicable')];
  expect(settled(runWith(cases), { mustRunOneOf: new Set(cases.map(({ id }) => id)) }).forbidden).toEqual([FORBIDDEN]);
});

it('the chat of a declared route is required beside the listed checks, if the run may send chats', () => {
  const cases = [caseWith({ check: 'route-matrix', route: 'r', node: 'n1' }, 'not-evaluated')];
  expect(requiredChecks(runWith(cases, { require: ['a'], allow: ['spends'] }), [])).toEqual(['a', 'route-matrix']);
  expect(requiredChecks(runWith(cases, { require: ['a'], allow: [] }), [])).toEqual(['a']);
});

const withdrawn = (test: JudgedCase['test']): JudgedCase => {
  const judged = caseWith(test, 'unknown', { because: 'busy' });
  return { ...judged, result: { ...judged.result, code: 'observer-failed' } };
};

it.each<[string, JudgedCase, 'warning' | undefined, number]>([
  ['a withdrawn failure of an own check', withdrawn({ check: 'own' }), undefined, 2],
  ['another missing result of an own check', caseWith({ check: 'own' }, 'unknown'), undefined, 0],
  ['a withdrawn failure of an own warning', withdrawn({ check: 'own-warning' }), undefined, 0],
  ['the same under --fail-on warning', withdrawn({ check: 'own-warning' }), 'warning', 2],
  ['a withdrawn failure of a built-in check', withdrawn({ check: 'tls' }), undefined, 0],
])('if require lists only another check, %s gives the right exit code', (_, judged, failOn, exitCode) => {
  const view = viewWith([HEALTH, judged], { require: ['node-health'] });
  const checks = [aCheck('own'), { ...aCheck('own-warning'), severity: 'warning' as const }, aCheck('tls')];
  expect(settle({ view, findings: [], explained: new Set(), checks, failOn }).exitCode).toBe(exitCode);
});

it.each<[string, Partial<Spec>, string, 'warning' | undefined, boolean]>([
  ['a used-up budget', {}, 'budget', undefined, true],
  ['a used-up budget under --fail-on warning', {}, 'budget', 'warning', false],
  ['a missing permission under --fail-on warning', {}, 'effect-not-allowed', 'warning', true],
  ['skip under --fail-on warning', { skip: 'later' }, 'skipped', 'warning', true],
])('%s excuses a warning spec or not', (_, keys, because, failOn, isExpected) => {
  const [spec = expect.unreachable()] = viewWith([]).ctx.cluster.specs ?? [];
  const view = viewWith([], { specs: [{ ...spec, severity: 'warning', ...keys }] });
  expect(isExcused(caseWith(SPEC_ON_N1, 'not-evaluated', { because }), view, failOn)).toBe(isExpected);
});
