import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { RunView } from '../../src/judge/run-view.js';
import type { TestCase } from '../../src/model/test-case.js';
import type { TestResult } from '../../src/model/test-result.js';
import type { Given } from './with-results.js';

const FIELDS = ['check', 'node', 'identity', 'route', 'entry', 'part'] as const;

/** Test cases that have this value, or one of these; fields that are left out do not matter. */
export type Cases = Partial<Record<(typeof FIELDS)[number], string | readonly string[]>>;

export const at =
  (cases: Cases) =>
  (testCase: TestCase): boolean =>
    FIELDS.every((field) => cases[field] === undefined || [cases[field]].flat().some((one) => one === testCase[field]));

/** For `withResults`. Without evidence: the stored responses are those of another result. */
const given =
  (status: TestResult['status']) =>
  (cases: Cases, code: string, data: TestResult['data'] = {}): Given => ({ where: at(cases), status, code, data, evidence: [] });

export const failing = given('fail');
export const inconclusive = given('unknown');
export const skipped = given('not-evaluated');

/** The same results under a cluster file that differs in what no check reads: waivers, `require`. */
export const withCluster = (view: RunView, cluster: Partial<Cluster>): RunView => ({
  ...view,
  ctx: { ...view.ctx, cluster: { ...view.ctx.cluster, ...cluster } },
});
