import { groupBy } from 'es-toolkit';
import { requestsToReachAllNodes } from '../../../engine/balancer/balancer-roots.js';
import { emptyBalancerChats } from '../../../engine/balancer/closed-root.js';
import { sendRootRequests } from '../../../engine/balancer/root-request.js';
import { type BalancedRequest, sendRootTraffic, withServingNodes } from '../../../engine/balancer/root-traffic.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { globalIdentities, probedNodes, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, asNobody, getRequest } from '../../../engine/probes/http.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { saltedSeed } from '../../../model/cache-marker.js';
import { digest } from '../../../model/key.js';
import { memoizePerObject } from '../../../model/once.js';
import type { HttpRequest } from '../../../model/probe-request.js';

// A sticky balancer sends one client to one node. To reach the other nodes, the requests in this file pose as many different clients.

/** Derives an unused address from the range for benchmarks (198.18.0.0/15, RFC 2544). Similar names get different subnets. */
function fakeClientAddress(name: string): string {
  const [network = 0, subnet = 0, host = 0] = Buffer.from(digest(name), 'hex');
  return `198.${18 + (network % 2)}.${subnet}.${1 + (host % 254)}`;
}

/** With fewer requests, a token would often reach only one node by chance. */
const MIN_REQUESTS_PER_TOKEN = 4;
const QUERY_DIGEST_LENGTH = 12;

/**
 * Builds `GET /` requests through the balancer that each look like a different client. They differ in the query, the forwarded address and,
 * if possible, the source address. They use the declared tokens, because brute-force protection would count made-up tokens as guesses.
 */
export const freshClientRoots = memoizePerObject((ctx: CheckContext): readonly HttpRequest[] => {
  const requestCount = requestsToReachAllNodes(probedNodes(ctx.cluster).length);
  const maxCallers = Math.floor(requestCount / MIN_REQUESTS_PER_TOKEN);
  const callers = [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)].slice(0, maxCallers);
  return Array.from({ length: requestCount }, (_, nth): HttpRequest => {
    const name = `client-${nth + 1}`;
    // Each caller sends an equal share of consecutive requests.
    const caller = callers[Math.floor((nth * callers.length) / requestCount)];
    const path = `${ctx.contract.endpoints.root.path}?aisbf-check=${digest([saltedSeed(ctx), name], QUERY_DIGEST_LENGTH)}`;
    // The key of a request depends on its token, and stored runs hold the key for a made-up (`ephemeral`) token.
    // So the request is built with a made-up token first, and the real token is put in afterwards.
    const keyedRequest = getRequest(ctx, { to: { kind: 'balancer' }, bearer: { kind: 'ephemeral', name }, path, fresh: true, nth: name });
    const bearer = caller === undefined ? asNobody : asIdentity(caller.id);
    return fromClientAddress({ ...keyedRequest, bearer }, fakeClientAddress(name), nth);
  });
});

/** Whether all requests with the same token reached the same node. If so, the few declared tokens may never reach some nodes. */
export function isAffinityByToken(requests: readonly BalancedRequest[]): boolean {
  const requestsByToken = groupBy(requests, ({ request: { bearer } }) => (bearer.kind === 'identity' ? bearer.id : ''));
  return Object.values(requestsByToken).every((tokenRequests) => {
    const servingNodes = new Set(tokenRequests.flatMap(({ served }) => served?.node ?? []));
    return servingNodes.size <= 1;
  });
}

const fromClientAddress = (request: HttpRequest, address: string, nth: number): HttpRequest => ({
  ...request,
  headers: { 'x-forwarded-for': address, 'x-real-ip': address },
  fromAddress: nth + 1,
});

/**
 * Builds empty chats for a balancer that does not expose `GET /`. All use a valid token, so that they do not count as guesses.
 * The `inTurn` flag is dropped, because these chats need not be sent one after the other.
 */
const freshClientChats = (ctx: CheckContext): readonly HttpRequest[] =>
  emptyBalancerChats(ctx)
    .slice(0, requestsToReachAllNodes(probedNodes(ctx.cluster).length))
    .map(({ inTurn: _, ...request }, nth) => ({
      ...fromClientAddress(request, fakeClientAddress(`client-${nth + 1}`), nth),
      key: `${request.key} from another address`,
    }));

/** Finds out which nodes other clients reach through a sticky balancer. It is used only if a node got no request from this client. */
export const probeAsFreshClients = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<readonly BalancedRequest[]> {
    const { closedRoot, prints } = yield* sendRootTraffic(ctx, undefined);
    const exposesRoot = closedRoot === undefined;
    const requests = exposesRoot ? freshClientRoots(ctx) : freshClientChats(ctx);
    return withServingNodes(prints, yield* sendRootRequests(ctx, requests));
  },
);
