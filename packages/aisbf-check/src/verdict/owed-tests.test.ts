import { describe, expect, it } from 'vitest';
import { caseWith, findingWith, SPEC_ON_N1, suspect, viewWith, WAIVED } from '../../testing/specs/policy-view.js';
import { healthy } from '../../testing/stored/records.js';
import { allChecks } from '../checks/registry.js';
import type { Cluster } from '../cluster-file/cluster.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import type { Spec } from '../model/spec.js';
import type { Standing } from '../model/standing.js';
import { inconclusiveChecksOf } from '../report/inconclusive.js';
import { type SettleOptions, settle } from './settle.js';

const DECLARED: Partial<Cluster> = {
  allow: [],
  routes: [{ id: 'shop', model: 'rotation/shop', identities: ['ops'], expect: { status: 200, maxTokens: 50 } }],
  consistency: [{ id: 'rows', as: 'ops', request: 'GET /api/v1/models', expect: 'rows', sql: 'SELECT 1' }],
};
const ROUTE = { check: 'route-matrix', route: 'shop', node: 'n1' };

const unsent = (test: JudgedCase['test'], data: JudgedCase['result']['data']) => caseWith(test, 'not-evaluated', data);
const lacking = (allow: string, test = SPEC_ON_N1) => unsent(test, { because: 'effect-not-allowed', allow });
const SPARED = unsent(SPEC_ON_N1, { because: 'would-trip-cooldown' });
const SPARED_ROUTE = unsent(ROUTE, { because: 'would-trip-cooldown' });
const OVER_BUDGET = unsent(SPEC_ON_N1, { because: 'budget' });
const NO_USAGE = unsent({ ...ROUTE, check: 'cost' }, { because: 'no-usage' });
const NO_MYSQL = unsent({ check: 'consistency', part: 'rows', node: 'n1' }, { declare: 'mysql' });

const WARNING = findingWith({ id: 'provider-intermittent', severity: 'warning', culprits: [suspect('provider', 'oak')] });
const OTHER_WAIVED = findingWith({ id: 'provider-down', culprits: [suspect('provider', 'elm')], waived: WAIVED });

interface Situation extends SettleOptions {
  readonly command?: 'gate' | 'diagnose';
  readonly cluster?: Partial<Cluster>;
  readonly spec?: Partial<Spec>;
  /** The finding that lists the test. */
  readonly cause?: Finding;
  readonly beside?: Finding;
  readonly probeRevision?: number;
}

function settled(judged: JudgedCase, { command = 'gate', cluster, spec, cause, beside, probeRevision = 12, ...options }: Situation) {
  const specs = (viewWith([]).ctx.cluster.specs ?? []).map((declared) => ({ ...declared, ...spec }));
  const cases = [judged, caseWith({ check: 'node-health', node: 'n1' }, 'pass')];
  const started = { ...healthy().started, selection: {}, ...(command === 'gate' && { requiresSpends: true as const }) };
  const base = viewWith(cases, { ...DECLARED, specs, ...cluster }, { started });
  const view = { ...base, ctx: { ...base.ctx, probeRevision } };
  const causes = cause === undefined ? [] : [{ finding: cause, cases: [judged.id] }];
  const findings = [cause, beside].filter((finding) => finding !== undefined);
  const explained = new Set(causes.flatMap((one) => one.cases));
  const { tests, exitCode } = settle({ view, findings, causes, explained, checks: allChecks, ...options });
  return { view, exitCode, standing: tests[0]?.standing };
}

const OWED: readonly [string, JudgedCase, Situation, string][] = [
  ['a spec lacks spends', lacking('spends'), {}, 'Run it with --allow spends.'],
  ['a spec lacks spends and mutates', lacking('spends and mutates'), {}, 'Run it with --allow spends,mutates.'],
  ['a route lacks spends', lacking('spends', ROUTE), {}, 'Run it with --allow spends.'],
  ['require lists only a check', lacking('spends', ROUTE), { cluster: { require: ['node-health'] } }, 'Run it with --allow spends.'],
  ["a provider's warning explains an unsent spec", SPARED, { cause: WARNING }, 'or waive its finding.'],
  ["a provider's warning explains an unsent route", SPARED_ROUTE, { cause: WARNING }, 'or waive its finding.'],
  ['the same happens in diagnose', SPARED, { cause: WARNING, command: 'diagnose' }, 'or waive its finding.'],
  ['only another provider is waived', SPARED_ROUTE, { cause: WARNING, beside: OTHER_WAIVED }, 'or waive its finding.'],
  ['a route has maxTokens, and its provider no usage', NO_USAGE, {}, 'Remove maxTokens'],
  ['a comparison has sql, and the file no mysql', NO_MYSQL, {}, 'Add that line to the cluster file.'],
  [
    'a warning spec lacks spends under --fail-on warning',
    lacking('spends'),
    { spec: { severity: 'warning' }, failOn: 'warning' },
    'spends',
  ],
];

describe.for(OWED)('if %s', ([, judged, situation, step]) => {
  it('the run exits with 2, and names the step that gives a result', () => {
    const { view, ...verdict } = settled(judged, situation);
    expect(verdict).toEqual({ standing: 'noResult', exitCode: 2 });
    expect(inconclusiveChecksOf(view, [], [judged])).toMatchObject([{ hint: expect.stringContaining(step) }]);
  });

  it('a record of an earlier revision stays green', () => {
    expect(settled(judged, { ...situation, probeRevision: 11 }).exitCode).toBe(0);
  });
});

it.for<[string, JudgedCase, Situation, Standing]>([
  ['diagnose lacks spends for a spec', lacking('spends'), { command: 'diagnose' }, 'skipped'],
  ['diagnose lacks spends for a route', lacking('spends', ROUTE), { command: 'diagnose' }, 'skipped'],
  ['a spec lacks only mutates', lacking('mutates'), {}, 'skipped'],
  ['a spec lacks only harm', lacking('harm'), {}, 'skipped'],
  ['a built-in check lacks spends', lacking('spends', { check: 'failover', node: 'n1' }), {}, 'skipped'],
  ['a route that expects no stream lacks spends for one', lacking('spends', { ...ROUTE, check: 'streaming' }), {}, 'skipped'],
  ['an identity is no caller of a route', unsent(ROUTE, { because: 'not-a-caller' }), {}, 'skipped'],
  ['a spec has skip', unsent(SPEC_ON_N1, {}), { spec: { skip: 'later' } }, 'skipped'],
  ['a warning spec lacks spends', lacking('spends'), { spec: { severity: 'warning' } }, 'skipped'],
  ['a warning spec is over the budget', OVER_BUDGET, { spec: { severity: 'warning' } }, 'skipped'],
  ['the finding that kept a spec unsent is waived', SPARED, { cause: { ...WARNING, waived: WAIVED } }, 'waived'],
  ['that finding is in the baseline', SPARED_ROUTE, { cause: { ...WARNING, waived: { ...WAIVED, baseline: 'night' } } }, 'waived'],
  ['the tests pass beside a warning', caseWith(SPEC_ON_N1, 'pass'), { beside: WARNING }, 'passed'],
])('the run passes if %s', ([, judged, situation, standing]) => {
  expect(settled(judged, situation)).toMatchObject({ standing, exitCode: 0 });
});

it.for<[string, JudgedCase, Situation]>([
  ['diagnose lacks spends under require: [specs]', lacking('spends'), { command: 'diagnose', cluster: { require: ['specs'] } }],
  ['a spec lacks mutates under require: [specs]', lacking('mutates'), { cluster: { require: ['specs'] } }],
  ['the budget has ended beside a waived provider', OVER_BUDGET, { beside: OTHER_WAIVED }],
])('the run exits with 2 if %s', ([, judged, situation]) => {
  expect(settled(judged, situation)).toMatchObject({ standing: 'noResult', exitCode: 2 });
});
