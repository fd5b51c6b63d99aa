import { describe, expect, it } from 'vitest';
import { aCheck } from '../../testing/report/a-view.js';
import { checksNamed } from '../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun } from '../../testing/stored/diagnosed.js';
import { at, failing, inconclusive, skipped, withCluster } from '../../testing/stored/given-results.js';
import { namedIn } from '../../testing/stored/random-names.js';
import { healthy, stored } from '../../testing/stored/records.js';
import { type Given, withResults } from '../../testing/stored/with-results.js';
import type { Cluster } from '../cluster-file/cluster.js';
import { diagnoseFully } from '../diagnose/diagnose.js';
import type { RunView } from '../judge/run-view.js';
import type { RunRecord } from '../record/events.js';
import { unmetChecks } from './required-checks.js';
import { type SettleOptions, settle } from './settle.js';

const now = new Date('2026-05-05T12:00:00Z');
const checks = [aCheck('node-health'), aCheck('shared-database', [['mutates'], ['spends']]), aCheck('shared-cache', [['spends']])];

const codeOf = (view: RunView, failOn?: 'warning'): number => settle({ view, ...diagnoseFully(view, now), checks, failOn }).exitCode;

const well = diagnosed(healthy()).view;
const down = diagnosed(stored('node-down@aisbf-2')).view;
const downNode = namedIn('node-down@aisbf-2', 'aisbf-2');
const healthyNode = namedIn('node-down@aisbf-2', 'aisbf-1');
const wellBut = (...given: readonly Given[]): RunView => withResults(well, given);

const stray = failing({ check: 'prefix-isolation', part: 'strays' }, 'stray-keys', { prefixes: { 'x:': 1 } });
const openHealth = inconclusive({ check: 'node-health', node: 'aisbf-3' }, 'observer-failed');
const budget = skipped({ check: 'shared-cache', node: 'aisbf-3' }, 'withheld', { because: 'effect-not-allowed' });
const leftOut = (because: string, node = 'aisbf-3') => skipped({ check: 'shared-cache', node }, 'withheld', { because });
const undeclaredCache = skipped({ check: 'shared-cache', node: 'aisbf-3' }, 'need-missing', { declare: 'redis' });
const waived = { finding: 'node-unreachable', culprits: [downNode], reason: 'r', expires: '2026-06-01' };

describe('the exit code', () => {
  it.each<[string, number, RunView, Partial<Cluster>, 'warning' | undefined]>([
    ['healthy', 0, well, {}, undefined],
    ['an error', 1, down, {}, undefined],
    ['a critical finding', 1, diagnosed(stored('node-auth-off@aisbf-3')).view, {}, undefined],
    [
      'an error beside an open test',
      1,
      withResults(down, [inconclusive({ check: 'node-health', node: healthyNode }, 'observer-failed')]),
      {},
      undefined,
    ],
    ['a warning', 0, wellBut(stray), {}, undefined],
    ['a warning, where warnings fail', 1, wellBut(stray), {}, 'warning'],
    ['an open required test that no finding explains', 2, wellBut(openHealth), {}, undefined],
    ['a warning beside such a test', 2, wellBut(stray, openHealth), {}, undefined],
    ['skipped for an effect that is not allowed', 0, wellBut(budget), { allow: ['mutates'] }, undefined],
    ['the same, where it is allowed', 2, wellBut(budget), {}, undefined],
    ['the same, not allowed but required', 2, wellBut(budget), { allow: [], require: ['shared-cache'] }, undefined],
    ['open, but not required', 0, wellBut(openHealth), { require: ['shared-cache'] }, undefined],
    ['required, and without any test', 2, well, { require: ['nothing-known'] }, undefined],
    ['skipped for a missing declaration', 0, wellBut(undeclaredCache), {}, undefined],
    ['the same, but required', 2, wellBut(undeclaredCache), { require: ['shared-cache'] }, undefined],
    ['the same, where another check is required', 0, wellBut(undeclaredCache), { require: ['node-health'] }, undefined],
    ['skipped for a budget', 2, wellBut(leftOut('budget')), {}, undefined],
    [
      'skipped for a budget, beside one for a missing declaration',
      2,
      wellBut(undeclaredCache, leftOut('budget', 'aisbf-2')),
      {},
      undefined,
    ],
    ['skipped to do no harm, and nothing failed', 2, wellBut(leftOut('would-trip-cooldown')), {}, undefined],
    ['skipped for an interruption', 2, wellBut(leftOut('interrupted')), {}, undefined],
    ['an error beside a test skipped for an interruption', 1, withResults(down, [leftOut('interrupted', healthyNode)]), {}, undefined],
    ['waived', 0, down, { waivers: [waived] }, undefined],
    ['an unused waiver', 1, well, { waivers: [waived] }, undefined],
  ])('%s: %i', (_, expected, view, cluster, failOn) => {
    expect(codeOf(withCluster(view, cluster), failOn)).toBe(expected);
  });

  it('is 2 if routes were skipped for a failed provider that rotations cover', () => {
    const record = stored('provider-down-covered@alpha');
    // Without a route to alpha, that autoselect is not known to reach it, and the stored run held it back for alpha.
    const routes = record.started.cluster.routes.filter(
      ({ model }) => !model.startsWith('alpha/') && model !== 'autoselect:coding-default',
    );
    const { view } = diagnosedRerun({ record, cluster: { routes }, checks: checksNamed('node-health', 'route-matrix', 'latency', 'cost') });
    expect(view.cases.some(({ result }) => result.code === 'withheld')).toBe(true);
    expect(codeOf(view)).toBe(2);
  });

  describe('with a required check', () => {
    /** Returns the healthy lab, changed so that shared-cache does not apply. */
    const without = (cluster: Partial<Cluster>, record: Partial<RunRecord> = {}) => {
      const view = { ...withCluster(well, cluster), cases: well.cases.filter(({ test }) => test.check !== 'shared-cache') };
      const notApplicable = [
        ...(well.record.planned?.notApplicable ?? []),
        { check: 'shared-cache', why: 'no Redis is declared; declare redis: {}' },
      ];
      const planned = { type: 'planned' as const, cells: [], notApplicable, worstCase: { requests: 0, completions: 0 } };
      return { ...view, record: { ...view.record, planned, ...record } };
    };

    it('is 2 if the check does not apply, and says why', () => {
      const view = without({ require: ['node-health', 'shared-cache'] });
      expect(codeOf(view)).toBe(2);
      expect(unmetChecks(view, checks)).toEqual([{ check: 'shared-cache', why: 'no Redis is declared; declare redis: {}' }]);
    });

    it('is 0 if the cluster file does not require the check', () => {
      expect(codeOf(without({}))).toBe(0);
      expect(codeOf(without({ require: ['node-health'] }))).toBe(0);
    });

    it('is 2 where there is no such check', () => {
      const view = without({ require: ['node-heath'] });
      expect(codeOf(view)).toBe(2);
      expect(unmetChecks(view, checks)).toEqual([{ check: 'node-heath', why: undefined }]);
    });

    it('is 0 if the selection of the run excludes the check', () => {
      const { started } = without({}).record;
      const narrowed = { started: { ...started, selection: { check: ['node-health'] } } };
      expect(codeOf(without({ require: ['shared-cache'] }, narrowed))).toBe(0);
    });

    it('is 2 if none of its test cases applies', () => {
      const silent = wellBut({ where: at({ check: 'shared-cache' }), status: 'not-applicable', code: 'ok' });
      expect(codeOf(withCluster(silent, { require: ['shared-cache'] }))).toBe(2);
      expect(codeOf(silent)).toBe(0);
    });
  });

  it('is 2 where nothing was planned', () => {
    const view = { ...well, cases: [] };
    expect(settle({ view, findings: [], explained: new Set(), checks: [] }).exitCode).toBe(2);
  });
});

describe('the options of Vitest', () => {
  const settled = (view: RunView, options: SettleOptions) => settle({ view, ...diagnoseFully(view, now), checks, ...options });

  it.each([
    ['a warning', wellBut(stray), 'failed'],
    ['an optional check without a result', withCluster(wellBut(openHealth), { require: ['shared-cache'] }), 'noResult'],
  ])('failsOptionalChecks blocks the run for %s', (_, view, standing) => {
    expect(settled(view, {}).exitCode).toBe(0);
    expect(settled(view, { failsOptionalChecks: true }).tests.map((one) => one.standing)).toContain(standing);
  });

  it('failsOptionalChecks keeps a waiver', () => {
    expect(settled(withCluster(down, { waivers: [waived] }), { failsOptionalChecks: true }).exitCode).toBe(0);
  });

  it('mustRunOneOf blocks the run only if none of its tests ran', () => {
    const view = withCluster(wellBut(budget), { allow: ['mutates'] });
    const cacheTestsOn = (...nodes: readonly unknown[]) =>
      new Set(view.cases.filter(({ test }) => test.check === 'shared-cache' && nodes.includes(test.node)).map(({ id }) => id));
    expect(settled(view, { mustRunOneOf: cacheTestsOn('aisbf-3') }).exitCode).toBe(2);
    expect(settled(view, { mustRunOneOf: cacheTestsOn('aisbf-2', 'aisbf-3') }).exitCode).toBe(0);
  });
});
