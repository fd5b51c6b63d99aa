import type { Cluster } from '../../src/cluster-file/cluster.js';
import type { RunView } from '../../src/judge/run-view.js';
import type { TestCase } from '../../src/model/test-case.js';
import type { TestResult } from '../../src/model/test-result.js';
import type { Given } from './with-results.js';

const FIELDS = ['check', 'node', 'identity', 'route', 'entry', 'part'] as const;

/** A filter for test cases. Each field takes one value or a list of values, and an omitted field matches everything. */
export type Cases = Partial<Record<(typeof FIELDS)[number], string | readonly string[]>>;

export const at =
  (cases: Cases) =>
  (test: TestCase): boolean =>
    FIELDS.every((field) => cases[field] === undefined || [cases[field]].flat().some((one) => one === test[field]));

/** Builds a result override for `withResults`. It clears the evidence, because the stored responses belong to the original result. */
const given =
  (status: TestResult['status']) =>
  (cases: Cases, code: string, data: TestResult['data'] = {}): Given => ({ where: at(cases), status, code, data, evidence: [] });

export const failing = given('fail');
export const inconclusive = given('unknown');
export const skipped = given('not-evaluated');

/** Replaces keys of an evaluated run's cluster file and keeps the results. Use it only for keys that no check reads, such as `waivers`. */
export const withCluster = (view: RunView, cluster: Partial<Cluster>): RunView => ({
  ...view,
  ctx: { ...view.ctx, cluster: { ...view.ctx.cluster, ...cluster } },
});
