import type { Identity } from '../../cluster-file/cluster.js';
import { areInterceptedByGateway } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { validationErrorSchema } from '../../contracts/schemas.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { globalIdentities, userIdentities } from '../core/nodes.js';
import { asIdentity, emptyChat, toNode } from '../probes/http.js';
import { balancerRoots } from './balancer-roots.js';
import type { RootRequest } from './root-request.js';
import { sendRoots } from './root-request.js';

// Many balancers expose only the API paths. Their root page belongs to another service, redirects or is closed, which is not a fault.
// The checks then send an empty chat instead of `GET /`. A node rejects it as invalid, so it reaches no provider.

const mayChat = ({ scope }: Identity): boolean => scope !== 'mcp';

/** Returns the first declared identity that may chat, if any. */
const callerOf = ({ cluster }: CheckContext): Identity | undefined =>
  [...globalIdentities(cluster), ...userIdentities(cluster)].find(mayChat);

/** Builds one empty chat for each root request through the balancer, in the same order. Returns none if no identity may chat. */
export function balancerChats(ctx: CheckContext): readonly HttpRequest[] {
  const caller = callerOf(ctx);
  if (caller === undefined) return [];
  const path = ctx.contract.chatPath(caller.username);
  return balancerRoots(ctx).map(({ inTurn }, nth) => ({
    ...emptyChat({ kind: 'balancer' }, asIdentity(caller.id), path, { fresh: true, nth: `application-${nth}` }),
    ...omitUndefined({ inTurn }),
  }));
}

/** Builds the same empty chat for a node directly. */
export function directChat(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const caller = callerOf(ctx);
  return caller === undefined ? [] : [emptyChat(toNode(node), asIdentity(caller.id), ctx.contract.chatPath(caller.username))];
}

const isServed = ({ http, verdict }: RootRequest): boolean => http !== undefined && verdict === undefined;

/** Whether the nodes serve their root page directly, while the balancer consistently responds with something else. */
export function* isRootClosed(ctx: CheckContext, balanced: readonly RootRequest[], direct: readonly RootRequest[]): Judging<boolean> {
  if (!direct.some(isServed) || balanced.some(isServed)) return false;
  if (areInterceptedByGateway(balanced)) return true;
  // Plain text, other JSON, a 503 or a closed connection may also come from a broken balancer. In that case chats fail as well.
  const outcomes = new Set(balanced.map(({ http, lost }) => http?.status ?? (lost === 'reset' ? 'closed' : lost)));
  const [outcome] = outcomes;
  const isOnPurpose = typeof outcome === 'number' ? (outcome < 500 && outcome !== 429) || outcome === 503 : outcome === 'closed';
  if (outcomes.size > 1 || !isOnPurpose) return false;
  const chats = yield* sendRoots(ctx, balancerChats(ctx).slice(0, 1));
  return chats.some(({ http }) => http !== undefined && validationErrorSchema.safeParse(responseView(http).json).success);
}

/** Whether a gateway rejects the empty chats as malformed, which they are. A gateway that returns the same status for the root rejects everything. */
export const areValidatedInFront = (chats: readonly RootRequest[], root: RootRequest): boolean =>
  areInterceptedByGateway(chats) &&
  chats.every(({ reading: { status } }) => (status === 400 || status === 422) && status !== root.reading.status);
