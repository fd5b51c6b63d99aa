import type { Exchange } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { toNode } from '../../../engine/probes/http.js';
import { fail } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { delayPatternOf } from '../../../patterns/delay-pattern.js';
import type { Distance } from '../../../patterns/distance.js';
import { lateWhileOthersFast, PAUSE_MS } from '../../../patterns/pauses.js';
import { needsTokenLookup } from '../../../patterns/series.js';
import { netLengthMs } from '../../../patterns/time-spans.js';
import type { NodeHealthKind } from '../../verify/node-health/kind.js';
import { withoutQueuedRequests } from '../queued-requests.js';
import { cacheReadIn, repeatSlowRead, slowReadToRepeat } from '../repeated-reads.js';

/** Responses that waited for the same dependency arrive within this time of each other. */
const SAME_WAIT_TOLERANCE_MS = 150;

const providerOf = ({ request }: Exchange): string | undefined => request.factors.provider;

/**
 * True if chats with different providers were late only on this node and ended together. Such chats waited for a common dependency rather
 * than for their providers.
 */
function chatsWaitedForSameDependency(exchanges: readonly Exchange[], otherNodesExchanges: readonly Exchange[]): boolean {
  const isLateOnlyHere = (chat: Exchange): boolean => {
    const sameProviderChats = otherNodesExchanges.filter((other) => providerOf(other) === providerOf(chat));
    return lateWhileOthersFast([chat], sameProviderChats, PAUSE_MS).length > 0;
  };
  const chats = exchanges.filter((exchange) => providerOf(exchange) !== undefined);
  const lateChats = chats.filter((chat) => netLengthMs(chat) >= PAUSE_MS && isLateOnlyHere(chat));
  const endTogether = (a: Exchange, b: Exchange): boolean => Math.abs(a.toMs - b.toMs) < SAME_WAIT_TOLERANCE_MS;
  return lateChats.some((chat) => lateChats.some((other) => providerOf(other) !== providerOf(chat) && endTogether(chat, other)));
}

/** Returns a read request that was late only on this node. If only chats were late, returns a read that needs Redis, because chats need Redis too. */
function findSuspectRead(exchanges: readonly Exchange[], otherNodesExchanges: readonly Exchange[]) {
  const lateRead = slowReadToRepeat(exchanges, otherNodesExchanges);
  if (lateRead !== undefined) return lateRead;
  return chatsWaitedForSameDependency(exchanges, otherNodesExchanges) ? cacheReadIn(exchanges) : undefined;
}

/** Tests whether one kind of read request is late on this node and on time on the other nodes. A slow link to MySQL or Redis causes that. */
export function* judgeLinks(
  ctx: CheckContext,
  node: string,
  otherNodes: readonly string[],
  earlierTraffic: (node: string) => readonly Exchange[],
  distance: Distance,
): Judging<TestResult<NodeHealthKind> | undefined> {
  const unqueued = withoutQueuedRequests(ctx, earlierTraffic(node), otherNodes.map(earlierTraffic));
  // `GET /` needs neither MySQL nor Redis, so it says nothing about the links to them.
  const exchanges = unqueued.filter(({ request }) => request.path !== ctx.contract.endpoints.root.path);
  const suspectRead = findSuspectRead(exchanges, otherNodes.flatMap(earlierTraffic));
  if (suspectRead === undefined) return undefined;
  const delay = yield* repeatSlowRead(ctx, suspectRead, otherNodes.map(toNode), distance, delayPatternOf);
  // The chats of applications make every node pause in turn, and a few such pauses may meet one node.
  const isLateRoot = (read: Exchange): boolean => read.request.path === ctx.contract.endpoints.root.path && netLengthMs(read) >= PAUSE_MS;
  const haveOthersPaused = (): boolean => distance.markGenerously(otherNodes.flatMap(earlierTraffic)).some(isLateRoot);
  if (delay === undefined || (delay.pattern === 'pauses' && haveOthersPaused())) return undefined;
  const { request } = suspectRead;
  const neededStores = [...(needsTokenLookup(request, ctx.cluster) ? ['MySQL'] : []), ...(request.needsCache ? ['Redis'] : [])];
  const evidence = delay.late.map(({ key }) => key);
  const reason = `${request.method} ${request.path} on ${node}, compared with ${otherNodes.join(' and ')}: ${delay.detail}`;
  return fail('delayed', reason, evidence, { delay: delay.pattern, ms: delay.ms, needs: neededStores });
}
