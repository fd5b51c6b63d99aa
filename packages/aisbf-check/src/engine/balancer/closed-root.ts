import type { Identity } from '../../cluster-file/cluster.js';
import { areInterceptedByGateway } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { validationErrorSchema } from '../../contracts/schemas.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../check.js';
import type { Judging } from '../judging.js';
import { globalIdentities, userIdentities } from '../nodes.js';
import { asIdentity, emptyChatRequest, toNode } from '../probes/http.js';
import { balancerRootRequests } from './balancer-roots.js';
import type { RootRequest } from './root-request.js';
import { sendRootRequests } from './root-request.js';

// Many balancers expose only the API paths. Their root page is "closed": it belongs to another service, redirects or is blocked. That is no
// fault. The checks then send an empty chat instead of `GET /`. A node rejects an empty chat as invalid, so no provider is called.

/** A token that is limited to the MCP endpoints cannot chat. */
const mayChat = ({ scope }: Identity): boolean => scope !== 'mcp';

const callerOf = ({ cluster }: CheckContext): Identity | undefined =>
  [...globalIdentities(cluster), ...userIdentities(cluster)].find(mayChat);

export function emptyBalancerChats(ctx: CheckContext, series = 'application'): readonly HttpRequest[] {
  const caller = callerOf(ctx);
  if (caller === undefined) return [];
  const path = ctx.contract.chatPath(caller.username);
  return balancerRootRequests(ctx).map(({ inTurn }, nth) => ({
    ...emptyChatRequest({ kind: 'balancer' }, asIdentity(caller.id), path, { fresh: true, nth: `${series}-${nth}` }),
    ...omitUndefined({ inTurn }),
  }));
}

export function emptyDirectChats(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const caller = callerOf(ctx);
  return caller === undefined ? [] : [emptyChatRequest(toNode(node), asIdentity(caller.id), ctx.contract.chatPath(caller.username))];
}

const isServed = ({ http, result }: RootRequest): boolean => http !== undefined && result === undefined;

/** Returns the HTTP status, or else the network error. A reset connection counts as a closed connection. */
function statusOrNetworkError({ http, lost }: RootRequest): number | string | undefined {
  if (http !== undefined) return http.status;
  return lost === 'reset' ? 'closed' : lost;
}

function mayBeDeliberate(outcome: number | string | undefined): boolean {
  if (typeof outcome !== 'number') return outcome === 'closed';
  return outcome === 503 || (outcome < 500 && outcome !== 429);
}

/** Whether the nodes serve their root page directly, while the balancer consistently responds with something else. */
export function* isRootClosed(ctx: CheckContext, viaBalancer: readonly RootRequest[], direct: readonly RootRequest[]): Judging<boolean> {
  if (!direct.some(isServed) || viaBalancer.some(isServed)) return false;
  if (areInterceptedByGateway(viaBalancer)) return true;
  // Plain text, other JSON, a 503 or a closed connection may also come from a broken balancer.
  const outcomes = new Set(viaBalancer.map(statusOrNetworkError));
  const [outcome] = outcomes;
  if (outcomes.size > 1 || !mayBeDeliberate(outcome)) return false;
  // An empty chat decides. If a node's validation error comes back, the balancer works.
  const chats = yield* sendRootRequests(ctx, emptyBalancerChats(ctx).slice(0, 1));
  return chats.some(({ http }) => http !== undefined && validationErrorSchema.safeParse(responseView(http).json).success);
}

/**
 * Whether a gateway in front of the nodes validates chats itself, and rejects the empty ones as malformed. The status must differ from that
 * of `GET /`, because otherwise the gateway simply rejects everything.
 */
export const areValidatedByGateway = (chats: readonly RootRequest[], root: RootRequest): boolean =>
  areInterceptedByGateway(chats) &&
  chats.every(({ reading: { status } }) => (status === 400 || status === 422) && status !== root.reading.status);
