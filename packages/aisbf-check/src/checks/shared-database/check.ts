import type { Effect } from '../../model/effect.js';
import type { ProbeResult, TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../core/choices.js';
import { reads } from '../core/cost-parts.js';
import { noneDeclared } from '../core/declare.js';
import { type Attempt, attempt, type Judging } from '../core/judging.js';
import { allowed, probedNodes, userIdentities, writableUsers } from '../core/nodes.js';
import { fail, needMissing, notApplicable, undeclared, withData } from '../core/results.js';
import { mayInsert, missingForCanary } from '../scenarios/canary-row.js';
import type { Reading } from '../scenarios/endpoint.js';
import { usageProbe } from '../scenarios/usage-probe.js';
import { completionRoute } from '../scenarios/usage-rows.js';
import { proveByCanaryRow } from './canary-proof.js';
import type { SharedDatabaseKind } from './kind.js';
import { knowsActiveToken } from './known-token.js';
import { maxLateRowRequests, proveByLateRow } from './late-row.js';
import { judgeSchema } from './schema.js';
import { proveByUsageRow } from './usage-proof.js';
import { judgeVisible } from './visible.js';

const CHECK = 'shared-database';

/** Returns the permissions that would each allow a proof with this cluster file. Reading alone cannot tell a database from its copy. */
const provingEffects = (ctx: CheckContext): readonly Effect[] => [
  ...(missingForCanary(ctx) === undefined ? ['mutates' as const] : []),
  ...(completionRoute(ctx) === undefined ? [] : ['spends' as const]),
];

/** Returns the failure that the read-only test found, if any. */
function failureByReading(known: Attempt<Reading<boolean>>, node: string): TestResult<SharedDatabaseKind> | undefined {
  if (known.kind === 'ended') return known.verdict;
  if (known.value.value) return undefined;
  const reason = `${node} does not know a token that the declared database holds as active`;
  return fail('token-unknown', reason, known.value.evidence, { rung: 'read' });
}

/** Returns the result when no proof was possible, and names the permission or key that would allow one. */
function unprovenResult(ctx: CheckContext, node: string): ProbeResult {
  const effects = provingEffects(ctx);
  const missing = missingForCanary(ctx);
  if (effects.length === 0 && missing !== undefined)
    return undeclared(missing, `reading alone cannot prove that ${node} uses the declared database`);
  const reason = `reading alone cannot prove that ${node} uses the declared database: a copy of it would look the same`;
  const notAllowed = effects.filter((effect) => !allowed(ctx, effect));
  return needMissing(effects.join(' or '), reason, [], notAllowed.length === 0 ? {} : { allow: notAllowed.join(' or ') });
}

const isDropped = ({ code, data }: TestResult): boolean =>
  code === 'store-unreachable' && /ECONNRESET|Connection lost/.test(String(data['message']));

/**
 * Tests a node in up to 3 ways: whether it knows an existing token (read-only), whether it knows a newly inserted canary row, and whether its
 * chat writes a usage row. The last is the fallback if no canary row can be inserted.
 */
function* judgeNode(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind>> {
  if (isAuthenticationOff(ctx.cluster))
    return notApplicable('inconclusive', `only a user's token shows which database ${node} uses, and ${AUTHENTICATION_OFF}`);
  const known = yield* attempt(knowsActiveToken(ctx, node));
  const withKnown = (result: TestResult<SharedDatabaseKind>): TestResult<SharedDatabaseKind> =>
    known.kind === 'value' ? withData(result, { knowsDeclaredToken: known.value.value }) : result;
  const immediate = yield* proveByCanaryRow(ctx, node);
  // A node that does not know an existing token either is on another database, and not on a lagging replica.
  const mayBeLate = immediate?.code === 'row-not-seen' && !(known.kind === 'value' && !known.value.value);
  const canary = (mayBeLate ? yield* proveByLateRow(ctx, node) : undefined) ?? immediate;
  // A canary row that vanished proves nothing, and must not hide a failure of the read-only test.
  if (canary?.code === 'row-vanished' && known.kind === 'value') return failureByReading(known, node) ?? canary;
  if (canary !== undefined && canary.status !== 'unknown') return withKnown(canary);
  const readFailure = failureByReading(known, node);
  if (readFailure?.status === 'fail') return readFailure;
  const needsUsage = canary === undefined || canary.code === 'query-failed' || canary.code.startsWith('store-');
  const usage = needsUsage ? yield* proveByUsageRow(ctx, node) : undefined;
  // A database that has just dropped this run's write may have dropped the node's write as well.
  if (usage?.code === 'usage-not-written' && canary !== undefined && isDropped(canary)) return canary;
  // The weaker proof must not hide that the database denied the permission for the stronger one.
  if (canary?.code === 'store-access' && usage?.status !== 'fail') return canary;
  const results = [usage, canary, readFailure].filter((result) => result !== undefined);
  const best = results.find(({ status }) => status === 'pass' || status === 'fail') ?? results[0];
  return best === undefined ? unprovenResult(ctx, node) : withKnown(best);
}

export const sharedDatabase: Check<SharedDatabaseKind> = defineCheck({
  id: CHECK,
  title: 'every node uses the shared database',
  layer: 'database',
  severity: 'error',
  version: 2,
  notApplicable: (ctx) => (ctx.cluster.mysql === undefined ? noneDeclared('mysql') : undefined),
  needs(ctx): readonly (readonly Effect[])[] {
    const effectSets = provingEffects(ctx).map((effect) => [effect]);
    // If the cluster file allows no proof, no permission would help. The remaining schema test needs none.
    return effectSets.length === 0 || isAuthenticationOff(ctx.cluster) ? [[]] : effectSets;
  },
  cells: (ctx) => [
    ...probedNodes(ctx.cluster).map((node) => ({ check: CHECK, node: node.id })),
    { check: CHECK, part: 'schema' },
    ...(ctx.cluster.mysql?.nodesAccount === undefined ? [] : [{ check: CHECK, part: 'visible' }]),
  ],
  worstCase(testCase, ctx) {
    if (testCase.part === 'visible') return { requests: 1, completions: 0 };
    if (testCase.node === undefined) {
      const tables = Object.keys(ctx.contract.requiredColumns).length;
      return { requests: 1 + tables + ctx.contract.inventoryQueries.length, completions: 0 };
    }
    const users = userIdentities(ctx.cluster).length;
    const bracket = 4 + probedNodes(ctx.cluster).length;
    const usage = usageProbe(ctx, testCase.node) === undefined ? 0 : 1;
    return {
      requests: users + 1 + (mayInsert(ctx) ? writableUsers(ctx).length * bracket + maxLateRowRequests(ctx) : 0) + usage * 3,
      completions: usage,
    };
  },
  worstCaseParts(testCase, ctx) {
    const { requests, completions } = sharedDatabase.worstCase(testCase, ctx);
    // All test cases share one canary row, which every node is probed for.
    const canaryProbes = testCase.node !== undefined && mayInsert(ctx) ? writableUsers(ctx).length * probedNodes(ctx.cluster).length : 0;
    return canaryProbes === 0
      ? [{ requests, completions }]
      : [{ requests: requests - canaryProbes, completions }, reads(canaryProbes, 'canary row')];
  },
  *judge({ node, part }, ctx) {
    if (node !== undefined) return yield* judgeNode(ctx, node);
    return part === 'visible' ? yield* judgeVisible(ctx) : yield* judgeSchema(ctx);
  },
});
