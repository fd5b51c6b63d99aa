import type { Cluster } from '../../../cluster-file/cluster.js';
import { type Check, defineCheck } from '../../../engine/check.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { pass } from '../../../engine/results.js';
import { plural } from '../../../model/plural.js';
import type { TestResult } from '../../../model/test-result.js';
import type { Complaint } from '../complaint.js';
import { accountOf, trafficGrant } from '../grants.js';
import { type DoctorKind, linesToCopy } from '../store-checks.js';
import { calledRoutes } from './called-routes.js';
import { MAX_AGE_DAYS, MAX_USAGE_ROWS, readTraffic, USAGE_REQUEST } from './read-traffic.js';
import { specLines } from './spec-lines.js';
import { uncoveredRoutes } from './uncovered-routes.js';

const TITLE = 'traffic';
const MAX_LISTED_ROUTES = 50;
const DATA_SOURCE = `token_usage (last ${MAX_AGE_DAYS} days, at most ${MAX_USAGE_ROWS.toLocaleString('en-US')} rows)`;
const MISSING_CALLS_NOTE =
  'Some calls leave no row, such as cache hits and embeddings, and an autoselect may count as the rotation that it chose.';

function summaryOf(calledCount: number, uncoveredCount: number): string {
  if (calledCount === 0) return `${DATA_SOURCE} shows no calls of applications`;
  if (uncoveredCount === 0) return `specs or routes cover the ${plural(calledCount, 'route')} in ${DATA_SOURCE}`;
  const listed = uncoveredCount > MAX_LISTED_ROUTES ? `; the busiest ${MAX_LISTED_ROUTES} follow` : '';
  return `no spec covers ${uncoveredCount} of ${plural(calledCount, 'route')} in ${DATA_SOURCE}${listed}`;
}

export const trafficCheck = (cluster: Cluster): Check<DoctorKind> =>
  defineCheck<DoctorKind>({
    id: TITLE,
    title: 'recent calls can be read from token_usage',
    severity: 'warning',
    layer: 'database',
    version: 1,
    needs: () => [[]],
    notApplicable: () => (cluster.mysql === undefined ? missingSettingReason('mysql') : undefined),
    cells: () => [{ check: TITLE }],
    worstCase: () => ({ requests: 5, completions: 0 }),
    *judge() {
      const traffic = yield* readTraffic();
      if ('status' in traffic) return traffic;
      const testUser = cluster.identities.find(({ harness }) => harness);
      const called = calledRoutes(traffic, testUser?.username);
      const uncovered = uncoveredRoutes(called, cluster);
      const suggestedSpecs = specLines(uncovered.slice(0, MAX_LISTED_ROUTES), cluster);
      return pass(summaryOf(called.length, uncovered.length), [USAGE_REQUEST.key], { copy: suggestedSpecs });
    },
  });

/** Turns the result of the traffic check into an output line. It is never a problem, because reading `token_usage` is optional. */
export function trafficComplaints(result: TestResult | undefined, { mysql }: Cluster): readonly Complaint[] {
  if (result === undefined) return [];
  if (result.data['class'] === 'store-denied') {
    const { database, user } = accountOf(mysql?.url);
    const detail = 'optional: if mysql.url may read token_usage, doctor lists the routes with real traffic that no spec covers';
    return [{ title: TITLE, state: 'note', detail, copy: [trafficGrant(database, user)] }];
  }
  if (result.status !== 'pass') return [{ title: TITLE, state: 'note', detail: `token_usage was not read: ${result.reason}` }];
  const specs = linesToCopy(result);
  const detail = `${result.reason}. ${MISSING_CALLS_NOTE}`;
  return [specs.length === 0 ? { title: TITLE, state: 'ok', detail } : { title: TITLE, state: 'note', detail, specs }];
}
