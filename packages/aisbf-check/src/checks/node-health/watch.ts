import type { Exchange } from '../../contracts/exchange.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { isEffectAllowed } from '../core/nodes.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { needsMoreOutagePolls } from './outages.js';
import { nodeExchanges } from './traffic.js';

// Polls a node with `GET /` to find out whether it goes down and comes back.

/** The limit of polls for a node is at least this high. At the short interval, 40 polls take 10 s. */
const MIN_POLL_LIMIT = 40;
const SHORT_INTERVAL_MS = 250;
/** This interval is used if the observation period (`limits.observeMs`) is longer than those 10 s. */
const LONG_INTERVAL_MS = 1000;

/** Returns all polls that a node may get. `watchNode` sends only as many as it needs. */
export function watchRequests(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const { observeMs } = ctx.cluster.limits;
  const pauseMs = observeMs > MIN_POLL_LIMIT * SHORT_INTERVAL_MS ? LONG_INTERVAL_MS : SHORT_INTERVAL_MS;
  const { path } = ctx.contract.endpoints.root;
  const maxPolls = Math.max(MIN_POLL_LIMIT, Math.ceil(observeMs / pauseMs));
  return Array.from({ length: maxPolls }, (_, index) =>
    getRequest(ctx, { to: toNode(node), bearer: asNobody, path, nth: `watch-${index + 1}`, fresh: true, pauseMs }),
  );
}

/** True if the node has responded to every request so far, but the observation period (`limits.observeMs`) is not over yet. */
function needsLongerObservation(ctx: CheckContext, exchanges: readonly Exchange[]): boolean {
  // Only a run with the permission to spend tokens (`spends`) is extended. Other runs are meant to be quick.
  if (!isEffectAllowed(ctx, 'spends')) return false;
  // `toMs` is the end of a request, counted from the start of the run.
  const observedMs = exchanges.at(-1)?.toMs ?? 0;
  return observedMs < ctx.cluster.limits.observeMs && exchanges.every(({ http }) => http !== undefined);
}

/** Polls a node until its outages are understood and the observation period is over. Returns `earlierExchanges` plus the new polls. */
export function* watchNode(ctx: CheckContext, node: string, earlierExchanges: readonly Exchange[]): Judging<readonly Exchange[]> {
  let exchanges = earlierExchanges;
  for (const request of watchRequests(ctx, node)) {
    // More outage polls are needed if the node was down and is not back yet, or if the pattern of its failures is still unclear.
    const shouldPoll = needsMoreOutagePolls(exchanges) || needsLongerObservation(ctx, exchanges);
    if (!shouldPoll) break;
    const observation = yield* observe(request);
    exchanges = [...exchanges, ...nodeExchanges([observation])];
  }
  return exchanges;
}
