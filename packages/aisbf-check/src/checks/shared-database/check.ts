import type { Effect } from '../../model/effect.js';
import type { ProbeResult, TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../core/choices.js';
import { costOfReads } from '../core/cost-parts.js';
import { missingSettingReason } from '../core/declare.js';
import { type Attempt, attempt, type Judging } from '../core/judging.js';
import { isEffectAllowed, probedNodes, userIdentities, writableUsers } from '../core/nodes.js';
import { fail, needMissing, notApplicable, skippedForMissingSetting, withData } from '../core/results.js';
import { mayInsertCanary, settingMissingForCanary } from '../scenarios/canary-row.js';
import type { Reading } from '../scenarios/endpoint.js';
import { usageProbe } from '../scenarios/usage-probe.js';
import { chatThatWritesUsage } from '../scenarios/usage-rows.js';
import { proveByCanaryRow } from './canary-proof.js';
import type { SharedDatabaseKind } from './kind.js';
import { knowsActiveToken } from './known-token.js';
import { maxLateRowRequests, proveByLateRow } from './late-row.js';
import { judgeSchema } from './schema.js';
import { proveByUsageRow } from './usage-proof.js';
import { judgeVisibleSchemas } from './visible.js';

// Checks that every node uses the MySQL database of the cluster file. The proof is a canary row (a token that this run inserts, which needs
// the permission `mutates`) or the usage row that a chat writes (which needs the permission `spends`).

const CHECK = 'shared-database';

/** Returns the permissions that would each allow a proof with this cluster file. Reading alone cannot tell a database from its copy. */
const provingEffects = (ctx: CheckContext): readonly Effect[] => [
  ...(settingMissingForCanary(ctx) === undefined ? ['mutates' as const] : []),
  ...(chatThatWritesUsage(ctx) === undefined ? [] : ['spends' as const]),
];

/** Returns the failure of the read-only test, if any. That test finds out whether the node knows an existing token. */
function failureByReading(known: Attempt<Reading<boolean>>, node: string): TestResult<SharedDatabaseKind> | undefined {
  if (known.kind === 'ended') return known.verdict;
  const { value: knowsToken } = known.value;
  if (knowsToken) return undefined;
  const reason = `${node} does not know a token that the declared database holds as active`;
  return fail('token-unknown', reason, known.value.evidence, { rung: 'read' });
}

/** Returns the result when no proof was possible, and names the permission or key that would allow one. */
function unprovenResult(ctx: CheckContext, node: string): ProbeResult {
  const effects = provingEffects(ctx);
  const missing = settingMissingForCanary(ctx);
  if (effects.length === 0 && missing !== undefined)
    return skippedForMissingSetting(missing, `reading alone cannot prove that ${node} uses the declared database`);
  const reason = `reading alone cannot prove that ${node} uses the declared database: a copy of it would look the same`;
  const notAllowed = effects.filter((effect) => !isEffectAllowed(ctx, effect));
  return needMissing(effects.join(' or '), reason, [], notAllowed.length === 0 ? {} : { allow: notAllowed.join(' or ') });
}

/** Whether the database dropped the connection. */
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
  const withTokenKnowledge = (result: TestResult<SharedDatabaseKind>): TestResult<SharedDatabaseKind> =>
    known.kind === 'value' ? withData(result, { knowsDeclaredToken: known.value.value }) : result;
  const immediate = yield* proveByCanaryRow(ctx, node);
  // A node that misses the new row may read from a lagging replica. If it misses an existing token too, it is on another database.
  const missesExistingToken = known.kind === 'value' && !known.value.value;
  const mayBeLate = immediate?.code === 'row-not-seen' && !missesExistingToken;
  const late = mayBeLate ? yield* proveByLateRow(ctx, node) : undefined;
  const canary = late ?? immediate;
  // A canary row that vanished proves nothing, and must not hide a failure of the read-only test.
  if (canary?.code === 'row-vanished' && known.kind === 'value') return failureByReading(known, node) ?? canary;
  if (canary !== undefined && canary.status !== 'unknown') return withTokenKnowledge(canary);
  const readFailure = failureByReading(known, node);
  if (readFailure?.status === 'fail') return readFailure;
  const needsUsage = canary === undefined || canary.code === 'query-failed' || canary.code.startsWith('store-');
  const usage = needsUsage ? yield* proveByUsageRow(ctx, node) : undefined;
  // A database that has just dropped this run's write may have dropped the node's write as well.
  if (usage?.code === 'usage-not-written' && canary !== undefined && isDropped(canary)) return canary;
  // A usage row must not hide that the database denied the permission to insert the canary row.
  if (canary?.code === 'store-access' && usage?.status !== 'fail') return canary;
  const results = [usage, canary, readFailure].filter((result) => result !== undefined);
  const best = results.find(({ status }) => status === 'pass' || status === 'fail') ?? results[0];
  return best === undefined ? unprovenResult(ctx, node) : withTokenKnowledge(best);
}

export const sharedDatabase: Check<SharedDatabaseKind> = defineCheck({
  id: CHECK,
  title: 'every node uses the shared database',
  layer: 'database',
  severity: 'error',
  version: 2,
  notApplicable: (ctx) => (ctx.cluster.mysql === undefined ? missingSettingReason('mysql') : undefined),
  needs(ctx): readonly (readonly Effect[])[] {
    const effectSets = provingEffects(ctx).map((effect) => [effect]);
    // If the cluster file allows no proof, no permission would help. The remaining schema test needs none.
    return effectSets.length === 0 || isAuthenticationOff(ctx.cluster) ? [[]] : effectSets;
  },
  // The test cases: one for each node, one for the schema, and one for the schemas that the nodes' account can see.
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
    const requestsPerCanary = 4 + probedNodes(ctx.cluster).length;
    const usageChats = usageProbe(ctx, testCase.node) === undefined ? 0 : 1;
    // A usage chat takes 3 requests: a count of the rows, the chat, and another count.
    return {
      requests:
        users + 1 + (mayInsertCanary(ctx) ? writableUsers(ctx).length * requestsPerCanary + maxLateRowRequests(ctx) : 0) + usageChats * 3,
      completions: usageChats,
    };
  },
  worstCaseParts(testCase, ctx) {
    const { requests, completions } = sharedDatabase.worstCase(testCase, ctx);
    // All test cases share one canary row, which every node is probed for.
    const canaryProbes =
      testCase.node !== undefined && mayInsertCanary(ctx) ? writableUsers(ctx).length * probedNodes(ctx.cluster).length : 0;
    return canaryProbes === 0
      ? [{ requests, completions }]
      : [{ requests: requests - canaryProbes, completions }, costOfReads(canaryProbes, 'canary row')];
  },
  *judge({ node, part }, ctx) {
    if (node !== undefined) return yield* judgeNode(ctx, node);
    return part === 'visible' ? yield* judgeVisibleSchemas(ctx) : yield* judgeSchema(ctx);
  },
});
