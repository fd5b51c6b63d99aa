import { routedPath } from '../contracts/inference-paths.js';
import type { CheckContext, CostPart } from '../engine/check.js';
import { costOfReads } from '../engine/cost-parts.js';
import { end, type Judging } from '../engine/judging.js';
import { identityOf, probedNodes } from '../engine/nodes.js';
import { isOrdinaryUser, ROLE_READS } from '../engine/ordinary-user.js';
import { mayFetchProviderKeys, whyKeysAreNotFetched } from '../engine/provider-keys.js';
import { notEvaluated } from '../engine/results.js';
import type { SpecStep } from '../model/spec.js';
import { matchesStatus } from '../model/status-pattern.js';
import { predatesRevision } from '../record/probe-revision.js';
import { allStepsOf } from './permissions.js';
import type { RequestParts } from './send/http-request.js';
import { dashboardAccountOf } from './send/login.js';
import type { SpecTest, StepCall } from './step-call.js';

/** These MCP tools return a node's configuration files, or the members of its rotations. Both hold keys. */
const TOOL_WITH_KEYS = /"name"\s*:\s*"(?:list_rotations|get_rotation_(?:config|settings)|get_(?:providers|server)_config)"/;
/** A global token or an administrator gets the global entries here, and any other user only their own. */
const USER_LISTING = /^\/api\/u\/([^/]+)\/(?:providers|rotations)$/;
/** The account of aisbf.json gets the global entries here, and a user of the database only their own. */
const DASHBOARD_PAGE = /^\/dashboard\/(?:providers|rotations)$/;

const expectsRefusal = ({ expect }: SpecStep): boolean =>
  expect.some((expected) => expected.kind === 'status' && !matchesStatus(200, expected.accepted));

function* getsGlobalEntries(ctx: CheckContext, identity: string, path: string): Judging<boolean> {
  const account = dashboardAccountOf(ctx, identity);
  if (account !== undefined)
    return DASHBOARD_PAGE.test(path) && !ctx.cluster.identities.some(({ username }) => username === account.username);
  const caller = identityOf(ctx.cluster, identity);
  const owner = USER_LISTING.exec(path)?.[1];
  if (caller === undefined || owner === undefined) return false;
  if (caller.kind === 'global') return true;
  // Asking the nodes for the role freezes the user's configuration, which only a spec that lists this user has consented to.
  const isOwnListing = owner === caller.username;
  return isOwnListing ? !(yield* isOrdinaryUser(ctx, caller)) : caller.role !== 'user';
}

function* holdsKeys({ ctx, identity }: StepCall, { method, path, body, rawBody }: RequestParts): Judging<boolean> {
  const routed = routedPath(path);
  if (method === 'GET') return yield* getsGlobalEntries(ctx, identity, routed);
  return /^\/mcp(?:\/|$)/.test(routed) && TOOL_WITH_KEYS.test(rawBody?.join('') ?? JSON.stringify(body ?? null));
}

const isAccepted = (ctx: CheckContext, balancerUrl: string | undefined): boolean =>
  predatesRevision(ctx, 13) || mayFetchProviderKeys(ctx, balancerUrl);

/** Ends the test if its response would hold the providers' API keys, and a built-in check would not fetch that response. */
export function* refuseToFetchKeys(call: StepCall, parts: RequestParts): Judging<void> {
  const { ctx, step, to } = call;
  if (isAccepted(ctx, to.kind === 'balancer' ? ctx.cluster.entry?.url : undefined) || expectsRefusal(step)) return;
  if (!(yield* holdsKeys(call, parts))) return;
  const reason = `not sent: the settings of providers and rotations are not fetched, because ${whyKeysAreNotFetched(ctx)}`;
  end(notEvaluated('withheld', reason, [], { because: 'would-fetch-keys' }));
}

/** The nodes may be asked for the role of each user who lists its providers or rotations. A variable may stand for any part of the path. */
export function maxCostOfKeyGuard({ ctx, spec, identity }: SpecTest): readonly CostPart[] {
  if (isAccepted(ctx, ctx.cluster.entry?.url)) return [];
  return allStepsOf(spec).flatMap(({ action, as = identity }) => {
    const mayList = action.kind === 'request' && action.method === 'GET' && /providers|rotations|\{\{/.test(action.path);
    const isUser = identityOf(ctx.cluster, as)?.kind === 'user';
    return mayList && isUser ? costOfReads(ROLE_READS * probedNodes(ctx.cluster).length, `role of ${as}`) : [];
  });
}
