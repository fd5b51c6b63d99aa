import { type Exchange, httpExchanges } from '../../../contracts/exchange.js';
import { balancerRootRequest } from '../../../engine/balancer/balancer-roots.js';
import { type RootRequest, sendRootRequests } from '../../../engine/balancer/root-request.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { lastResponseMs, windowEndMs } from '../window.js';

/** These pauses are used if the balancer has already returned an error. Common servers close an idle connection after 5 s, hence the 6 s. */
const PAUSES_MS = [1_000, 1_000, 6_000] as const;
/** The shortest useful pause. The gaps between the run's other requests already cover shorter ones. */
const MIN_PAUSE_MS = 1_000;
/** After a pause, one request per node is sent concurrently, up to this limit, so that each node may get one. */
const MAX_CONCURRENT_REQUESTS = 16;

export const requestsAfterPauses = ({ cluster }: CheckContext): number =>
  PAUSES_MS.length * Math.min(MAX_CONCURRENT_REQUESTS, probedNodes(cluster).length);

const roundOf = (ctx: CheckContext, roundIndex: number, pauseMs: number): readonly HttpRequest[] =>
  Array.from({ length: requestsAfterPauses(ctx) / PAUSES_MS.length }, (_, index) => ({
    ...balancerRootRequest(ctx, `after-pause-${roundIndex + 1}-${index + 1}`),
    pauseMs,
    isOptional: true,
  }));

/** True for an error that the balancer generated itself, other than a gateway timeout. */
const isBalancersError = ({ reading: { status = 0, author } }: Exchange): boolean =>
  [500, 502, 503].includes(status) && author === 'balancer';

/**
 * Requests `GET /` through the balancer after idle periods. This finds a balancer that reuses connections which a node has already closed.
 * The pauses normally fit into the watch window. They extend the run only if the balancer has already returned an error.
 */
export function* sendRootsAfterPauses(ctx: CheckContext): Judging<readonly RootRequest[]> {
  const responses = yield* afterAll();
  const hasReturnedError = httpExchanges(responses.all()).some(isBalancersError);
  const sent: RootRequest[] = [];
  const sendRound = function* (roundIndex: number, pauseMs: number): Judging<void> {
    sent.push(...(yield* sendRootRequests(ctx, roundOf(ctx, roundIndex, pauseMs))));
  };
  if (hasReturnedError) {
    for (const [roundIndex, pauseMs] of PAUSES_MS.entries()) yield* sendRound(roundIndex, pauseMs);
    return sent;
  }
  const openedMs = lastResponseMs(responses);
  const pauseMs = windowEndMs(ctx, openedMs) - openedMs;
  if (pauseMs < MIN_PAUSE_MS) return sent;
  yield* sendRound(0, pauseMs);
  // A single failure may be chance, so it is confirmed after a second pause.
  const hasFailure = sent.some(({ result }) => result !== undefined);
  if (hasFailure) yield* sendRound(1, pauseMs);
  return sent;
}
