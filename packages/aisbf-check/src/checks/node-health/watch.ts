import type { Exchange } from '../../contracts/exchange.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observe } from '../core/judging.js';
import { allowed } from '../core/nodes.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { isUnsettled } from './outages.js';
import { nodeExchanges } from './traffic.js';

/** A node that was down is watched for at most 10 s (40 polls), unless `limits.observeMs` is longer. */
const MIN_WATCHES = 40;
const WATCH_EVERY_MS = 250;
const WATCH_LONG_EVERY_MS = 1000;

/** Returns the series of `GET /` polls for watching a node. */
export function watchRequests(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const { observeMs } = ctx.cluster.limits;
  const pauseMs = observeMs > MIN_WATCHES * WATCH_EVERY_MS ? WATCH_LONG_EVERY_MS : WATCH_EVERY_MS;
  const { path } = ctx.contract.endpoints.root;
  return Array.from({ length: Math.max(MIN_WATCHES, Math.ceil(observeMs / pauseMs)) }, (_, index) =>
    getRequest(ctx, { to: toNode(node), bearer: asNobody, path, nth: `watch-${index + 1}`, fresh: true, pauseMs }),
  );
}

/**
 * True if the run must go on to catch a node that goes down and comes back. A read-only run is meant to be quick and is not extended.
 * Neither is a run in which the node has already failed: that node is watched only until the pattern is clear.
 */
const isTooShort = (ctx: CheckContext, exchanges: readonly Exchange[]): boolean =>
  allowed(ctx, 'spends') &&
  (exchanges.at(-1)?.toMs ?? 0) < ctx.cluster.limits.observeMs &&
  exchanges.every(({ http }) => http !== undefined);

/** Polls a node until its outages are understood and the observation period is over. Returns the earlier and the new requests. */
export function* watchNode(ctx: CheckContext, node: string, before: readonly Exchange[]): Judging<readonly Exchange[]> {
  let exchanges = before;
  for (const request of watchRequests(ctx, node)) {
    if (!isUnsettled(exchanges) && !isTooShort(ctx, exchanges)) break;
    exchanges = [...exchanges, ...nodeExchanges([yield* observe(request)])];
  }
  return exchanges;
}
