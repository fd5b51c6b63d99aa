import { describe, expect, it } from 'vitest';
import { aCheck } from '../../../testing/report/a-view.js';
import { checksNamed } from '../../../testing/stored/checks-named.js';
import { diagnosed, diagnosedRerun } from '../../../testing/stored/diagnosed.js';
import { at, failing, inconclusive, skipped, withCluster } from '../../../testing/stored/given-results.js';
import { healthy, stored } from '../../../testing/stored/records.js';
import { type Given, withResults } from '../../../testing/stored/with-results.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import type { RunView } from '../../judge/run-view.js';
import type { RunRecord } from '../../record/events.js';
import { diagnoseFully } from '../diagnose.js';
import { exitCodeOf, unmetChecks } from './exit-code.js';

const now = new Date('2026-05-05T12:00:00Z');
const checks = [aCheck('node-health'), aCheck('shared-database', [['mutates'], ['spends']]), aCheck('shared-cache', [['spends']])];

const codeOf = (view: RunView, failOn?: 'warning'): number => {
  const { findings, explained } = diagnoseFully(view, now);
  return exitCodeOf({ view, findings, explained, checks, ...(failOn === undefined ? {} : { failOn }) });
};

const well = diagnosed(healthy()).view;
const down = diagnosed(stored('node-down@aisbf-2')).view;
const wellBut = (...given: readonly Given[]): RunView => withResults(well, given);

const stray = failing({ check: 'prefix-isolation', part: 'strays' }, 'stray-keys', { prefixes: { 'x:': 1 } });
const openHealth = inconclusive({ check: 'node-health', node: 'aisbf-3' }, 'observer-failed');
const budget = skipped({ check: 'shared-cache', node: 'aisbf-3' }, 'withheld', { because: 'effect-not-allowed' });
const leftOut = (because: string, node = 'aisbf-3') => skipped({ check: 'shared-cache', node }, 'withheld', { because });
const undeclaredCache = skipped({ check: 'shared-cache', node: 'aisbf-3' }, 'need-missing', { declare: 'redis' });
const waived = { finding: 'node-unreachable', culprits: ['guwebalo'], reason: 'r', expires: '2026-06-01' };

describe('the exit code', () => {
  it.each<[string, number, RunView, Partial<Cluster>, 'warning' | undefined]>([
    ['healthy', 0, well, {}, undefined],
    ['an error', 1, down, {}, undefined],
    ['a critical finding', 1, diagnosed(stored('node-auth-off@aisbf-3')).view, {}, undefined],
    [
      'an error beside something open',
      1,
      withResults(down, [inconclusive({ check: 'node-health', node: 'lokiguha' }, 'observer-failed')]),
      {},
      undefined,
    ],
    ['a warning', 0, wellBut(stray), {}, undefined],
    ['a warning, where warnings fail', 1, wellBut(stray), {}, 'warning'],
    ['a required cell that nobody accounts for', 2, wellBut(openHealth), {}, undefined],
    ['a warning beside such a cell', 2, wellBut(stray, openHealth), {}, undefined],
    ['left out for an effect that is not allowed', 0, wellBut(budget), { allow: ['mutates'] }, undefined],
    ['the same, where it is allowed', 2, wellBut(budget), {}, undefined],
    ['the same, not allowed but demanded', 2, wellBut(budget), { allow: [], require: ['shared-cache'] }, undefined],
    ['open, but not demanded', 0, wellBut(openHealth), { require: ['shared-cache'] }, undefined],
    ['demanded, and without any cell', 2, well, { require: ['nothing-known'] }, undefined],
    ['left out for want of a declaration', 0, wellBut(undeclaredCache), {}, undefined],
    ['the same, but demanded', 2, wellBut(undeclaredCache), { require: ['shared-cache'] }, undefined],
    ['the same, where another is demanded', 0, wellBut(undeclaredCache), { require: ['node-health'] }, undefined],
    ['left out for a budget', 2, wellBut(leftOut('budget')), {}, undefined],
    [
      'left out for a budget, beside one for want of a declaration',
      2,
      wellBut(undeclaredCache, leftOut('budget', 'aisbf-2')),
      {},
      undefined,
    ],
    ['left out to do no harm, and nothing failed', 2, wellBut(leftOut('would-trip-cooldown')), {}, undefined],
    ['left out for an interruption', 2, wellBut(leftOut('interrupted')), {}, undefined],
    ['an error beside what was left out for an interruption', 1, withResults(down, [leftOut('interrupted', 'lokiguha')]), {}, undefined],
    ['waived', 0, down, { waivers: [waived] }, undefined],
    ['an unused waiver', 1, well, { waivers: [waived] }, undefined],
  ])('%s: %i', (_, expected, view, cluster, failOn) => {
    expect(codeOf(withCluster(view, cluster), failOn)).toBe(expected);
  });

  it('a covered provider: the routes that were skipped for it have no result: 2', () => {
    const record = stored('provider-down-covered@alpha');
    // Without a route to alpha, that autoselect is not known to reach it, and the stored run held it back for alpha.
    const routes = record.started.cluster.routes.filter(
      ({ model }) => !model.startsWith('alpha/') && model !== 'autoselect:coding-default',
    );
    const { view } = diagnosedRerun({ record, cluster: { routes }, checks: checksNamed('node-health', 'route-matrix', 'latency', 'cost') });
    expect(view.cells.some(({ verdict }) => verdict.code === 'withheld')).toBe(true);
    expect(codeOf(view)).toBe(2);
  });

  describe('of a check that is demanded', () => {
    /** The healthy lab without a subject for shared-cache. */
    const without = (cluster: Partial<Cluster>, record: Partial<RunRecord> = {}) => {
      const view = { ...withCluster(well, cluster), cells: well.cells.filter(({ cell }) => cell.check !== 'shared-cache') };
      const notApplicable = [
        ...(well.record.planned?.notApplicable ?? []),
        { check: 'shared-cache', why: 'no Redis is declared; declare redis: {}' },
      ];
      const planned = { type: 'planned' as const, cells: [], notApplicable, worstCase: { requests: 0, completions: 0 } };
      return { ...view, record: { ...view.record, planned, ...record } };
    };

    it('is 2 where it has no subject, and says why', () => {
      const view = without({ require: ['node-health', 'shared-cache'] });
      expect(codeOf(view)).toBe(2);
      expect(unmetChecks(view, checks)).toEqual([{ check: 'shared-cache', why: 'no Redis is declared; declare redis: {}' }]);
    });

    it('is 0 where the file demands nothing of it', () => {
      expect(codeOf(without({}))).toBe(0);
      expect(codeOf(without({ require: ['node-health'] }))).toBe(0);
    });

    it('is 2 where there is no such check', () => {
      const view = without({ require: ['node-heath'] });
      expect(codeOf(view)).toBe(2);
      expect(unmetChecks(view, checks)).toEqual([{ check: 'node-heath', why: undefined }]);
    });

    it('is 0 where the run was narrowed away from it', () => {
      const { started } = without({}).record;
      const narrowed = { started: { ...started, selection: { check: ['node-health'] } } };
      expect(codeOf(without({ require: ['shared-cache'] }, narrowed))).toBe(0);
    });

    it('is 2 where all its test cases have no subject', () => {
      const silent = wellBut({ where: at({ check: 'shared-cache' }), status: 'not-applicable', code: 'ok' });
      expect(codeOf(withCluster(silent, { require: ['shared-cache'] }))).toBe(2);
      expect(codeOf(silent)).toBe(0);
    });
  });

  it('is 2 where nothing was planned', () => {
    const view = { ...well, cells: [] };
    expect(exitCodeOf({ view, findings: [], explained: new Set(), checks: [] })).toBe(2);
  });
});
