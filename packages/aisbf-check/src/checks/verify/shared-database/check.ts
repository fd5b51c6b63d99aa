import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { isAuthenticationOff } from '../../../engine/choices.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { probedNodes } from '../../../engine/nodes.js';
import type { Effect } from '../../../model/effect.js';
import type { TestCase } from '../../../model/test-case.js';
import { worstCase, worstCaseParts } from './cost.js';
import { judgeDisabledProviders } from './disabled-providers.js';
import { judgeEntryDashboard, testsEntryDashboard } from './entry-dashboard.js';
import { judgeNode, permissionsForProof } from './judge-node.js';
import type { SharedDatabaseKind } from './kind.js';
import { judgeNeighbour, neighbourOfPart, partOfNeighbour, testedNeighbours } from './neighbour.js';
import { judgeSchema } from './schema.js';
import { sharedDatabaseCost } from './usual-cost.js';
import { judgeVisibleSchemas } from './visible-schemas.js';

const CHECK = 'shared-database';

/**
 * Lists one test case for each node, and some for the cluster, which are named by their `part`:
 * - `schema`: the database has the columns that the release needs.
 * - `visible`: the nodes' MySQL account sees only one AISBF schema.
 * - `disabled-providers`: no node calls a provider that MySQL lists as disabled.
 * - `dashboard`: the dashboard behind the balancer writes to the same database.
 * - `neighbour-NAME`: that environment does not write to the database.
 */
function listTestCases(ctx: CheckContext): readonly TestCase[] {
  const testCases: TestCase[] = probedNodes(ctx.cluster).map((node) => ({ check: CHECK, node: node.id }));
  testCases.push({ check: CHECK, part: 'schema' });
  if (ctx.cluster.mysql?.nodesAccount !== undefined) testCases.push({ check: CHECK, part: 'visible' });
  // `legacyStores` is set while replaying a run of an older version of this tool, which lacked this test case.
  if (!ctx.legacyStores) testCases.push({ check: CHECK, part: 'disabled-providers' });
  if (testsEntryDashboard(ctx)) testCases.push({ check: CHECK, entry: 'balancer', part: 'dashboard' });
  return [...testCases, ...testedNeighbours(ctx).map((name) => ({ check: CHECK, part: partOfNeighbour(name) }))];
}

/**
 * Returns alternative sets of permissions, any one of which lets the check pass.
 *
 * @example With `mysql.writeUrl` and a test user, it returns `[['mutates'], ['spends']]`. The run must be allowed either to insert a row
 * (`mutates`), or to send a request that makes a node write one (`spends`).
 */
function neededPermissions(ctx: CheckContext): readonly (readonly Effect[])[] {
  const permissions = permissionsForProof(ctx);
  // If no permission would let a node pass, the one empty set demands none. The test case `schema` then still runs, as it only reads.
  const isProofImpossible = permissions.length === 0 || isAuthenticationOff(ctx.cluster);
  return isProofImpossible ? [[]] : permissions.map((permission) => [permission]);
}

/** A node that cannot open MySQL falls back to a local SQLite file and still looks healthy. So each node must prove which database it uses. */
export const sharedDatabase: Check<SharedDatabaseKind> = defineCheck({
  id: CHECK,
  title: 'every node uses the shared database',
  layer: 'database',
  severity: 'error',
  version: 2,
  usualCost: sharedDatabaseCost,
  notApplicable: (ctx) => (ctx.cluster.mysql === undefined ? missingSettingReason('mysql') : undefined),
  needs: neededPermissions,
  // A report shows the check as skipped if a test case has no result. This exempts those that are not about the nodes' database.
  isBeyondTitle: ({ part }) => part === 'dashboard' || part === 'disabled-providers' || part?.startsWith(partOfNeighbour('')) === true,
  cells: listTestCases,
  // These two give the most requests that a test case can send, for the run's budget.
  worstCase,
  worstCaseParts,
  *judge({ node, part }, ctx) {
    if (node !== undefined) return yield* judgeNode(ctx, node);
    if (part === 'disabled-providers') return yield* judgeDisabledProviders(ctx);
    if (part === 'dashboard') return yield* judgeEntryDashboard(ctx);
    if (part === 'visible') return yield* judgeVisibleSchemas(ctx);
    const neighbour = neighbourOfPart(ctx, part);
    return yield* neighbour === undefined ? judgeSchema(ctx) : judgeNeighbour(ctx, neighbour);
  },
});
