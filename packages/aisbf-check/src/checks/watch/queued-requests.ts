// A node serves all requests in one event loop, so the reads of a burst wait for each other. Such a delay says nothing about the node,
// and investigating it would cost 5 s and hundreds of requests.

import { groupBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import type { CheckContext } from '../../engine/check.js';
import { PAUSE_MS } from '../../patterns/pauses.js';
import { netLengthMs, overlaps, overlapsOrJustPrecedes } from '../../patterns/time-spans.js';

/** A delay counts as queueing if it is below this multiple of the time that the blocking request takes on other nodes. */
const MAX_FACTOR_OVER_CONTROLS = 2;

export const requestKindOf = ({ request: { method, path, factors } }: Exchange): string =>
  `${method} ${path.split('?')[0]} ${factors.identity}`;

/**
 * Returns a function that looks up how long another node took, at most, for the same kind of request.
 * If that node handled such requests at about the same time, only these requests count.
 */
function durationsOn(otherNodeExchanges: readonly Exchange[]): (exchange: Exchange) => number {
  const byKind = groupBy(otherNodeExchanges, requestKindOf);
  return (exchange) => {
    const same = byKind[requestKindOf(exchange)] ?? [];
    const concurrent = same.filter((other) => overlapsOrJustPrecedes(exchange, other));
    const comparable = concurrent.length > 0 ? concurrent : same;
    return Math.max(0, ...comparable.map(netLengthMs));
  };
}

/**
 * Removes the slow requests whose delay this run caused. Such a request is a login, or overlapped a request that is about as slow
 * on every other node.
 * @param exchanges the requests to one node, with their responses
 * @param exchangesOfOtherNodes the requests to the nodes that serve as a comparison, one list for each node
 */
export function withoutQueuedRequests(
  ctx: CheckContext,
  exchanges: readonly Exchange[],
  exchangesOfOtherNodes: readonly (readonly Exchange[])[],
): readonly Exchange[] {
  if (exchangesOfOtherNodes.length === 0) return exchanges;
  // A chat is slow because it waits for its provider, which need not block the node.
  const reads = exchanges.filter(({ request }) => request.chat === undefined);
  const durationsOnOtherNodes = exchangesOfOtherNodes.map(durationsOn);
  const wasQueued = (slow: Exchange): boolean => {
    if (slow.request.path === ctx.contract.dashboard.login.path) return true;
    const inFlight = reads.filter((read) => overlaps(read, slow));
    return durationsOnOtherNodes.every((durationOf) =>
      inFlight.some((read) => netLengthMs(slow) < MAX_FACTOR_OVER_CONTROLS * durationOf(read)),
    );
  };
  return exchanges.filter((exchange) => {
    const isFast = netLengthMs(exchange) < PAUSE_MS;
    const isChat = exchange.request.chat !== undefined;
    const isPoll = exchange.request.pauseMs !== undefined;
    return isFast || isChat || isPoll || !wasQueued(exchange);
  });
}
