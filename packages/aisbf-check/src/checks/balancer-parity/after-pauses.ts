import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, type Judging, type Responses } from '../core/judging.js';
import { allowed, probedNodes } from '../core/nodes.js';
import { balancerRootRequest } from '../scenarios/balancer-roots.js';
import { type RootRequest, sendRoots } from '../scenarios/root-request.js';

/** A balancer that returned an error is probed after these pauses. Common servers close an idle connection after 5 s. */
const PAUSES_MS = [1_000, 1_000, 6_000] as const;
/** A shorter pause would be no longer than the gaps between other probes. */
const MIN_PAUSE_MS = 1_000;
/** After a pause, one request per node is sent concurrently, up to this limit, so that each node may get one. */
const MAX_CONCURRENT_REQUESTS = 16;

/** Returns the maximum number of requests that are sent after pauses. */
export const requestsAfterPauses = ({ cluster }: CheckContext): number =>
  PAUSES_MS.length * Math.min(MAX_CONCURRENT_REQUESTS, probedNodes(cluster).length);

const roundOf = (ctx: CheckContext, nth: number, pauseMs: number): readonly HttpRequest[] =>
  Array.from({ length: requestsAfterPauses(ctx) / PAUSES_MS.length }, (_, index) => ({
    ...balancerRootRequest(ctx, `after-pause-${nth + 1}-${index + 1}`),
    pauseMs,
  }));

/** True for an error that the balancer generated itself, other than a gateway timeout. */
const isBalancersError = ({ reading }: Exchange): boolean => [500, 502, 503].includes(reading.status ?? 0) && reading.author === 'balancer';

/** Returns how long the balancer will be idle anyway while the run observes the nodes. */
function remainingIdleMs(ctx: CheckContext, responses: Responses): number {
  const lastMs = Math.max(0, ...[...responses.all()].map(({ atMs, durationMs }) => atMs + durationMs));
  return allowed(ctx, 'spends') ? ctx.cluster.limits.observeMs - lastMs : 0;
}

/**
 * Requests `GET /` through the balancer after idle periods. A balancer that keeps idle connections open for longer than its nodes do fails
 * only then. This adds no time to the run, unless the balancer has already returned an error.
 */
export function* rootsAfterPauses(ctx: CheckContext): Judging<readonly RootRequest[]> {
  const responses = yield* afterAll();
  const isSuspect = httpExchanges(responses.all()).some(isBalancersError);
  const sent: RootRequest[] = [];
  const send = function* (nth: number, pauseMs: number): Judging<void> {
    sent.push(...(yield* sendRoots(ctx, roundOf(ctx, nth, pauseMs))));
  };
  if (isSuspect) {
    for (const [nth, pauseMs] of PAUSES_MS.entries()) yield* send(nth, pauseMs);
    return sent;
  }
  const pauseMs = remainingIdleMs(ctx, responses);
  if (pauseMs < MIN_PAUSE_MS) return sent;
  yield* send(0, pauseMs);
  // A single failure may be chance, so it is confirmed after a second pause.
  if (sent.some(({ verdict }) => verdict !== undefined)) yield* send(1, pauseMs);
  return sent;
}
