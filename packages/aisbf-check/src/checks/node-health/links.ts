import type { Exchange } from '../../contracts/exchange.js';
import type { TestResult } from '../../model/test-result.js';
import { delayPatternOf } from '../../patterns/delay-pattern.js';
import { lateAlone, PAUSE_MS } from '../../patterns/pauses.js';
import { needsTokenLookup } from '../../patterns/series.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { fail } from '../core/results.js';
import { toNode } from '../probes/http.js';
import { withoutQueuedRequests } from '../scenarios/queued-requests.js';
import { cacheReadIn, lateReadIn, repeatLate } from '../scenarios/repeated-reads.js';
import type { NodeHealthKind } from './kind.js';

/** Responses that waited for the same dependency arrive within this time of each other. */
const SAME_WAIT_TOLERANCE_MS = 150;

const providerOf = ({ request }: Exchange): string | undefined => request.factors.provider;

/** True if chats with different providers were late only on this node and ended together, so they waited for a common dependency. */
function haveChatsWaited(exchanges: readonly Exchange[], others: readonly Exchange[]): boolean {
  const isLate = (chat: Exchange): boolean =>
    lateAlone(
      [chat],
      others.filter((other) => providerOf(other) === providerOf(chat)),
      PAUSE_MS,
    ).length > 0;
  const late = exchanges.filter((one) => providerOf(one) !== undefined && one.tookMs >= PAUSE_MS && isLate(one));
  return late.some((one) =>
    late.some((other) => providerOf(other) !== providerOf(one) && Math.abs(other.toMs - one.toMs) < SAME_WAIT_TOLERANCE_MS),
  );
}

/** Tests whether a node is late on one kind of read that other nodes serve in time, as when its link to MySQL or Redis is slow. */
export function* judgeLinks(
  ctx: CheckContext,
  node: string,
  others: readonly string[],
  earlierTraffic: (node: string) => readonly Exchange[],
): Judging<TestResult<NodeHealthKind> | undefined> {
  const unqueued = withoutQueuedRequests(ctx, earlierTraffic(node), others.map(earlierTraffic));
  const exchanges = unqueued.filter(({ request }) => request.path !== ctx.contract.endpoints.root.path);
  const controlExchanges = others.flatMap(earlierTraffic);
  const lateRead =
    lateReadIn(exchanges, controlExchanges) ?? (haveChatsWaited(exchanges, controlExchanges) ? cacheReadIn(exchanges) : undefined);
  const delay = lateRead && (yield* repeatLate(ctx, lateRead, others.map(toNode), delayPatternOf));
  if (lateRead === undefined || delay === undefined) return undefined;
  const { request } = lateRead;
  const needs = [...(needsTokenLookup(request, ctx.cluster) ? ['MySQL'] : []), ...(request.needsCache ? ['Redis'] : [])];
  const evidence = delay.late.map(({ key }) => key);
  const reason = `${request.method} ${request.path} on ${node}, compared with ${others.join(' and ')}: ${delay.detail}`;
  return fail('delayed', reason, evidence, { delay: delay.pattern, ms: delay.ms, needs });
}
