import type { Exchange } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { windowEndMs } from '../window.js';
import { needsMoreOutagePolls } from './outages.js';
import { nodeExchanges } from './traffic.js';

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

/** Polls a node until its outages are understood and the observation period is over. Returns `earlierExchanges` plus the new polls. */
export function* watchNode(ctx: CheckContext, node: string, earlierExchanges: readonly Exchange[]): Judging<readonly Exchange[]> {
  let exchanges = earlierExchanges;
  for (const request of watchRequests(ctx, node)) {
    const nowMs = exchanges.at(-1)?.toMs ?? 0;
    const openedMs = exchanges[earlierExchanges.length]?.fromMs ?? nowMs;
    const isWatched = nowMs < windowEndMs(ctx, openedMs) && exchanges.every(({ http }) => http !== undefined);
    const isRequired = needsMoreOutagePolls(exchanges) || (isWatched && nowMs < ctx.cluster.limits.observeMs);
    if (!isRequired && !isWatched) break;
    // Records of earlier versions lack the polls after `observeMs`, so these are optional.
    const observation = yield* observe(isRequired ? request : { ...request, isOptional: true });
    if (!isRequired && observation.outcome.kind === 'withheld') break;
    exchanges = [...exchanges, ...nodeExchanges([observation])];
  }
  return exchanges;
}
