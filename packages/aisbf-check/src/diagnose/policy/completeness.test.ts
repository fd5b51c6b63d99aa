import { expect, it } from 'vitest';
import { aCheck } from '../../../testing/report/a-view.js';
import { caseWith, findingWith, SPEC_ON_N1, viewWith, WAIVED } from '../../../testing/specs/policy-view.js';
import { healthy } from '../../../testing/stored/records.js';
import { specs } from '../../checks/verify/specs/check.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { JudgedCase } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { RunStarted } from '../../record/events.js';
import { blockingNodeChange } from './node-changes.js';
import { canPass, isExcused, requiredChecks, unmetChecks } from './required-checks.js';
import { settle } from './settle.js';

const { started, ended = expect.unreachable() } = healthy();
const SHARD = { shard: { index: 1, of: 2, run: 'seed' } };
const HEALTH = caseWith({ check: 'node-health', node: 'n1' }, 'pass');
const FAILED = caseWith(SPEC_ON_N1, 'fail');
const NOT_APPLICABLE = caseWith(SPEC_ON_N1, 'not-applicable');
const checksNamed = (...ids: string[]) => ids.map((id) => ({ id, version: specs.version }));

function runWith(cells: readonly JudgedCase[], cluster: Partial<Cluster> = {}, more: Partial<RunStarted> = {}) {
  const planned = { type: 'planned' as const, cells: [], notApplicable: [], worstCase: { requests: 0, completions: 0 } };
  return viewWith(cells, cluster, { planned, started: { ...started, checks: checksNamed('node-health', 'specs'), ...more } });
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
  [{ require: ['a'] }, {}, ['a', 'specs']],
  [{ require: ['specs', 'a'] }, {}, ['specs', 'a']],
  [{ require: ['a', 'b'] }, { selection: { check: ['specs'] }, unknownChecks: ['b'] }, ['b', 'specs']],
])('with %j, a run with %j requires %j', (cluster, more, required) => {
  expect(requiredChecks(runWith([HEALTH, FAILED], cluster, more), [])).toEqual(required);
});

const UNSENT = caseWith(SPEC_ON_N1, 'not-evaluated');
const EXCUSED = caseWith(SPEC_ON_N1, 'not-evaluated', { because: 'not-a-caller' });

it.each<[string, JudgedCase[], Partial<RunStarted>, string[]]>([
  ['no test', [], {}, ['it has no test case on this cluster']],
  ['no test in a shard', [], SHARD, []],
  ['only skipped tests', [NOT_APPLICABLE, EXCUSED], {}, ['every spec is skipped']],
  ['only skipped tests in a shard', [NOT_APPLICABLE, EXCUSED], SHARD, []],
  ['a test that should have been sent', [NOT_APPLICABLE, UNSENT], {}, []],
])('required specs with %s are reported only if the whole run had nothing to evaluate', (_, cells, more, reasons) => {
  expect(unmetChecks(runWith(cells, { require: ['specs'] }, more), []).map(({ why }) => why)).toEqual(reasons);
});

it.each<[string, string[], boolean]>([
  ['budget', [], true],
  ['budget', ['failover'], false],
  ['interrupted', [], false],
])('a check of the route of a spec, skipped as %s with require: %j, is excused: %s', (because, require, expected) => {
  const view = viewWith([], { require });
  const specRoutes = [{ id: 'r', model: 'alpha/m', identities: ['ops'], expect: { status: 200 }, isFromSpecs: true as const }];
  const testCase = caseWith({ check: 'failover', route: 'r' }, 'not-evaluated', { because });
  expect(isExcused(testCase, { ...view, ctx: { ...view.ctx, specRoutes } })).toBe(expected);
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
  const causes = own.map((kind) => ({ finding: KINDS[kind], cells: [FAILED.id] }));
  expect(settle({ view: runWith([FAILED]), findings, causes, explained: new Set([FAILED.id]), checks: [] }).tests).toMatchObject([
    { standing },
  ]);
});
