import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { AUTHENTICATION_OFF, isAuthenticationOff } from '../../../engine/choices.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { missingSettingReason } from '../../../engine/declare.js';
import type { Reading } from '../../../engine/endpoint.js';
import { type Attempt, attempt, type Judging } from '../../../engine/judging.js';
import { isEffectAllowed, probedNodes, userIdentities, writableUsers } from '../../../engine/nodes.js';
import { fail, needMissing, notApplicable, skippedForMissingSetting, withData } from '../../../engine/results.js';
import type { Effect } from '../../../model/effect.js';
import { encodePermissionSets } from '../../../model/permission-sets.js';
import type { ProbeResult, TestResult } from '../../../model/test-result.js';
import { proveByCanaryRow } from './canary-proof.js';
import { mayInsertCanary, settingMissingForCanary } from './canary-row.js';
import { mayVisit, proveByVisit } from './dashboard-log.js';
import { disabledProvidersCost, judgeDisabledProviders } from './disabled-providers.js';
import { entryVisitCount, judgeEntryDashboard, testsEntryDashboard } from './entry-dashboard.js';
import { knowsActiveToken } from './existing-token-proof.js';
import type { SharedDatabaseKind } from './kind.js';
import { maxLateRowRequests, proveByLateRow } from './late-row.js';
import { chatWithMember, userChatOnGlobalRoute } from './member-chat.js';
import { REPLICA_READS } from './replica.js';
import { judgeSchema } from './schema.js';
import { usageProbe } from './usage-probe.js';
import { proveByUsageRow } from './usage-proof.js';
import { chatThatWritesUsage } from './usage-rows.js';
import { judgeVisibleSchemas } from './visible-schemas.js';

const CHECK = 'shared-database';

/** The statements delete leftover rows, and then insert, count and delete the canary row. */
const SQL_STATEMENTS_PER_CANARY = 4;
/** The usage rows are counted, the chat is sent, and the rows are counted again. */
const REQUESTS_PER_USAGE_CHAT = 3 + REPLICA_READS;
/** A dashboard page is requested, and its log row is looked up. On a replica, a control does the same, and the row is looked up again. */
const REQUESTS_PER_VISIT = 2 + REPLICA_READS + 3;
/** A chat on the route shows which model answers it. That model then gets a direct chat. */
const CHATS_WITH_MEMBER = 2;

/** Returns the permissions that would each allow a proof with this cluster file. A read-only test cannot tell a database from its copy. */
const provingEffects = (ctx: CheckContext): readonly Effect[] => [
  ...(settingMissingForCanary(ctx) === undefined ? ['mutates' as const] : []),
  ...(ctx.legacyStores && chatThatWritesUsage(ctx) === undefined ? [] : ['spends' as const]),
];

function failureByReading(existingTokenTest: Attempt<Reading<boolean>>, node: string): TestResult<SharedDatabaseKind> | undefined {
  if (existingTokenTest.kind === 'ended') return existingTokenTest.verdict;
  const knowsToken = existingTokenTest.value.value;
  if (knowsToken) return undefined;
  const reason = `${node} does not know a token that the declared database holds as active`;
  return fail('token-unknown', reason, existingTokenTest.value.evidence, { rung: 'read' });
}

function unprovenResult(ctx: CheckContext, node: string): ProbeResult {
  const effects = provingEffects(ctx);
  const missingSetting = settingMissingForCanary(ctx);
  if (effects.length === 0 && missingSetting !== undefined)
    return skippedForMissingSetting(missingSetting, `reading alone cannot prove that ${node} uses the declared database`);
  const reason = `reading alone cannot prove that ${node} uses the declared database: a copy of it would look the same`;
  const notAllowed = effects.filter((effect) => !isEffectAllowed(ctx, effect));
  const allow = encodePermissionSets(notAllowed.map((effect) => [effect]));
  return needMissing(effects.join(' or '), reason, [], notAllowed.length === 0 ? {} : { allow });
}

const isConnectionDropped = ({ code, data }: TestResult): boolean =>
  code === 'store-unreachable' && /ECONNRESET|Connection lost/.test(String(data['message']));

/** Looks for a row that the node writes itself. Returns undefined if the run may not cause one. */
function* proveByOwnRow(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind> | undefined> {
  const usage = yield* proveByUsageRow(ctx, node);
  const isProven = usage?.status === 'pass' && usage.data.isRowLate !== true;
  if (!mayVisit(ctx) || isProven || usage?.status === 'fail') return usage;
  const visited = yield* proveByVisit(ctx, node);
  if (visited.data.visit === undefined) return visited;
  if (usage !== undefined) return usage;
  const member = yield* attempt(chatWithMember(ctx, node));
  const ofMember = member.kind === 'value' && member.value ? yield* proveByUsageRow(ctx, node, member.value) : undefined;
  const saysMore = ofMember?.status === 'pass' || ofMember?.status === 'fail' || ofMember?.data.because === 'replica-lags';
  return saysMore ? ofMember : visited;
}

function maxUsageChats(ctx: CheckContext, node: string): number {
  if (usageProbe(ctx, node) !== undefined) return 1;
  return mayVisit(ctx) && userChatOnGlobalRoute(ctx) !== undefined ? CHATS_WITH_MEMBER : 0;
}

/**
 * Tests a node in up to 3 steps:
 * 1. The node must know an existing token. This test is read-only.
 * 2. The node must know a newly inserted canary row.
 * 3. If no canary row can be inserted, a request to the node must leave a row.
 */
function* judgeNode(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind>> {
  if (isAuthenticationOff(ctx.cluster))
    return notApplicable('inconclusive', `only a user's token shows which database ${node} uses, and ${AUTHENTICATION_OFF}`);
  const existingTokenTest = yield* attempt(knowsActiveToken(ctx, node));
  const withTokenKnowledge = (result: TestResult<SharedDatabaseKind>): TestResult<SharedDatabaseKind> =>
    existingTokenTest.kind === 'value' ? withData(result, { knowsDeclaredToken: existingTokenTest.value.value }) : result;
  const immediateResult = yield* proveByCanaryRow(ctx, node);
  // A node that misses the new row may read from a lagging replica. If it misses an existing token too, it is on another database.
  const missesExistingToken = existingTokenTest.kind === 'value' && !existingTokenTest.value.value;
  const mayBeLate = immediateResult?.code === 'row-not-seen' && !missesExistingToken;
  const lateResult = mayBeLate ? yield* proveByLateRow(ctx, node) : undefined;
  const canary = lateResult ?? immediateResult;
  // A canary row that vanished proves nothing, and must not hide a failure of the read-only test.
  if (canary?.code === 'row-vanished' && existingTokenTest.kind === 'value') return failureByReading(existingTokenTest, node) ?? canary;
  if (canary !== undefined && canary.status !== 'unknown') return withTokenKnowledge(canary);
  const readFailure = failureByReading(existingTokenTest, node);
  if (readFailure?.status === 'fail') return readFailure;
  const needsUsage = canary === undefined || canary.code === 'query-failed' || canary.code.startsWith('store-');
  const usage = needsUsage ? yield* proveByOwnRow(ctx, node) : undefined;
  // A database that has just dropped this run's write may have dropped the node's write as well.
  if (usage?.code === 'usage-not-written' && canary !== undefined && isConnectionDropped(canary)) return canary;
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
  isBeyondTitle: ({ part }) => part === 'dashboard' || part === 'disabled-providers',
  cells: (ctx) => [
    ...probedNodes(ctx.cluster).map((node) => ({ check: CHECK, node: node.id })),
    { check: CHECK, part: 'schema' },
    ...(ctx.cluster.mysql?.nodesAccount === undefined ? [] : [{ check: CHECK, part: 'visible' }]),
    ...(ctx.legacyStores ? [] : [{ check: CHECK, part: 'disabled-providers' }]),
    ...(testsEntryDashboard(ctx) ? [{ check: CHECK, entry: 'balancer' as const, part: 'dashboard' }] : []),
  ],
  worstCase(testCase, ctx) {
    if (testCase.part === 'visible') return { requests: 1, completions: 0 };
    if (testCase.part === 'disabled-providers') return disabledProvidersCost(ctx);
    if (testCase.part === 'dashboard')
      return { requests: REQUESTS_PER_VISIT * (entryVisitCount(ctx) + probedNodes(ctx.cluster).length), completions: 0 };
    if (testCase.node === undefined) {
      const tables = Object.keys(ctx.contract.requiredColumns).length;
      return { requests: 1 + tables + ctx.contract.inventoryQueries.length, completions: 0 };
    }
    // Each user's token is looked up in the database, and one token is sent to the node.
    const readOnlyRequests = userIdentities(ctx.cluster).length + 1;
    const requestsPerCanary = SQL_STATEMENTS_PER_CANARY + probedNodes(ctx.cluster).length;
    const usageChats = maxUsageChats(ctx, testCase.node);
    const visitRequests = mayVisit(ctx) ? REQUESTS_PER_VISIT : 0;
    const canaryRequests = mayInsertCanary(ctx) ? writableUsers(ctx).length * requestsPerCanary + maxLateRowRequests(ctx) : 0;
    return { requests: readOnlyRequests + canaryRequests + visitRequests + usageChats * REQUESTS_PER_USAGE_CHAT, completions: usageChats };
  },
  worstCaseParts(testCase, ctx) {
    const { requests, completions } = sharedDatabase.worstCase(testCase, ctx);
    // All test cases share one canary row and its probes to the nodes, so these probes are counted only once.
    const canaryProbes =
      testCase.node !== undefined && mayInsertCanary(ctx) ? writableUsers(ctx).length * probedNodes(ctx.cluster).length : 0;
    return canaryProbes === 0
      ? [{ requests, completions }]
      : [{ requests: requests - canaryProbes, completions }, costOfReads(canaryProbes, 'canary row')];
  },
  *judge({ node, part }, ctx) {
    if (node !== undefined) return yield* judgeNode(ctx, node);
    if (part === 'disabled-providers') return yield* judgeDisabledProviders(ctx);
    if (part === 'dashboard') return yield* judgeEntryDashboard(ctx);
    return part === 'visible' ? yield* judgeVisibleSchemas(ctx) : yield* judgeSchema(ctx);
  },
});
