import type { Exchange } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { needsMoreOutagePolls } from './outages.js';
import { nodeExchanges } from './traffic.js';

// Polls a node with `GET /` to find out whether it goes down and comes back, or pauses.

/** The limit of polls for a node is at least this high. At the short interval, 40 polls take 10 s. */
const MIN_POLL_LIMIT = 40;
const SHORT_INTERVAL_MS = 250;
/** This interval is used if the observation period (`limits.observeMs`) is longer than those 10 s. */
const LONG_INTERVAL_MS = 1000;
/** A node is polled for this long without a break, or for half the observation period if that is less. */
const MIN_CONTINUOUS_MS = 5000;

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

/**
 * True if the polls so far span too little time to show a node that pauses every few seconds. Earlier requests do not count, because they
 * come in bursts, and because a late chat is not blamed on its node.
 */
function needsContinuousPolls(ctx: CheckContext, exchanges: readonly Exchange[], polls: readonly Exchange[]): boolean {
  if (!isEffectAllowed(ctx, 'spends')) return false;
  const polledMs = (polls.at(-1)?.toMs ?? 0) - (polls[0]?.fromMs ?? 0);
  return polledMs < Math.min(MIN_CONTINUOUS_MS, ctx.cluster.limits.observeMs / 2) && exchanges.every(({ http }) => http !== undefined);
}

/** Polls a node until its outages are understood and the observation period is over. Returns `earlierExchanges` plus the new polls. */
export function* watchNode(ctx: CheckContext, node: string, earlierExchanges: readonly Exchange[]): Judging<readonly Exchange[]> {
  let exchanges = earlierExchanges;
  for (const request of watchRequests(ctx, node)) {
    // More outage polls are needed if the node was down and is not back yet, or if the pattern of its failures is still unclear.
    const isRequired = needsMoreOutagePolls(exchanges) || needsLongerObservation(ctx, exchanges);
    if (!isRequired && !needsContinuousPolls(ctx, exchanges, exchanges.slice(earlierExchanges.length))) break;
    // Records of earlier versions lack the continuous polls, so these are optional.
    const observation = yield* observe(isRequired ? request : { ...request, isOptional: true });
    if (!isRequired && observation.outcome.kind === 'withheld') break;
    exchanges = [...exchanges, ...nodeExchanges([observation])];
  }
  return exchanges;
}
