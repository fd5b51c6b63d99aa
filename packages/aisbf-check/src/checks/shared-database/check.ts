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
import { canaryRung } from './canary-rung.js';
import type { SharedDatabaseKind } from './kind.js';
import { knowsHeldToken } from './known-token.js';
import { lateRow, mostLateSends } from './late-row.js';
import { judgeSchema } from './schema.js';
import { usageRung } from './usage-rung.js';
import { judgeVisible } from './visible.js';

const CHECK = 'shared-database';

/** Any of these proves what reading cannot, with what is declared. */
const waysBeyondReading = (ctx: CheckContext): readonly Effect[] => [
  ...(missingForCanary(ctx) === undefined ? ['mutates' as const] : []),
  ...(completionRoute(ctx) === undefined ? [] : ['spends' as const]),
];

/** The failure that reading can show; undefined where it shows none. */
function failureByReading(known: Attempt<Reading<boolean>>, node: string): TestResult<SharedDatabaseKind> | undefined {
  if (known.kind === 'ended') return known.verdict;
  if (known.value.value) return undefined;
  const reason = `${node} does not know a token that the declared database holds as active`;
  return fail('token-unknown', reason, known.value.evidence, { rung: 'read' });
}

/** Nothing that was tried or allowed tells more than reading does. */
function readingOnly(ctx: CheckContext, node: string): ProbeResult {
  const ways = waysBeyondReading(ctx);
  const missing = missingForCanary(ctx);
  if (ways.length === 0 && missing !== undefined)
    return undeclared(missing, `reading alone cannot prove that ${node} uses the declared database`);
  const reason = `reading alone cannot prove that ${node} uses the declared database: a copy of it would look the same`;
  const open = ways.filter((effect) => !allowed(ctx, effect));
  return needMissing(ways.join(' or '), reason, [], open.length === 0 ? {} : { allow: open.join(' or ') });
}

const isDropped = ({ code, data }: TestResult): boolean =>
  code === 'store-unreachable' && /ECONNRESET|Connection lost/.test(String(data['message']));

/**
 * On a ladder from cheap to sure: a token that is there anyway, a canary row, a usage row of a chat. The last stands in where a canary row cannot be
 * inserted.
 */
function* judgeNode(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind>> {
  if (isAuthenticationOff(ctx.cluster))
    return notApplicable('inconclusive', `only a user's token shows which database ${node} uses, and ${AUTHENTICATION_OFF}`);
  const known = yield* attempt(knowsHeldToken(ctx, node));
  const withKnown = (result: TestResult<SharedDatabaseKind>): TestResult<SharedDatabaseKind> =>
    known.kind === 'value' ? withData(result, { knowsDeclaredToken: known.value.value }) : result;
  const first = yield* canaryRung(ctx, node);
  // A node without any of the users lacks the database, and not only what is new in it.
  const mayBeLate = first?.code === 'row-not-seen' && !(known.kind === 'value' && !known.value.value);
  const canary = (mayBeLate ? yield* lateRow(ctx, node) : undefined) ?? first;
  // Without its row the canary proves nothing, and must not hide what reading shows.
  if (canary?.code === 'row-vanished' && known.kind === 'value') return failureByReading(known, node) ?? canary;
  if (canary !== undefined && canary.status !== 'unknown') return withKnown(canary);
  const read = failureByReading(known, node);
  if (read?.status === 'fail') return read;
  const needsUsage = canary === undefined || canary.code === 'query-failed' || canary.code.startsWith('store-');
  const usage = needsUsage ? yield* usageRung(ctx, node) : undefined;
  // A store that has just dropped this run's own write may drop a node's as well.
  if (usage?.code === 'usage-not-written' && canary !== undefined && isDropped(canary)) return canary;
  // A weaker proof does not hide that the better one could not be had for want of a permission.
  if (canary?.code === 'store-access' && usage?.status !== 'fail') return canary;
  const told = [usage, canary, read].filter((result) => result !== undefined);
  const best = told.find(({ status }) => status === 'pass' || status === 'fail') ?? told[0];
  return best === undefined ? readingOnly(ctx, node) : withKnown(best);
}

export const sharedDatabase: Check<SharedDatabaseKind> = defineCheck({
  id: CHECK,
  title: 'every node uses the shared database',
  layer: 'database',
  severity: 'error',
  version: 2,
  notApplicable: (ctx) => (ctx.cluster.mysql === undefined ? noneDeclared('mysql') : undefined),
  needs(ctx): readonly (readonly Effect[])[] {
    const ways = waysBeyondReading(ctx).map((effect) => [effect]);
    // Where nothing declared proves more than reading does, no allowance would help: what is left to judge, the schema, takes none.
    return ways.length === 0 || isAuthenticationOff(ctx.cluster) ? [[]] : ways;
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
      requests: users + 1 + (mayInsert(ctx) ? writableUsers(ctx).length * bracket + mostLateSends(ctx) : 0) + usage * 3,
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
