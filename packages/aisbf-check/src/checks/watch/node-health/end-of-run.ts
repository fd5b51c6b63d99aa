import { maxBy, median } from 'es-toolkit';
import { DEFAULT_TIMEOUTS_MS } from '../../../cluster-file/timeouts.js';
import { type Exchange, hasResponse, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { afterAll, type Judging, observeAll } from '../../../engine/judging.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { fail } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { isTimeout } from '../../../model/lost-connection.js';
import type { Observation } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { isUninformative, needsTokenLookup } from '../../../patterns/series.js';
import { isExpensive, MAX_QUEUED_REQUESTS } from '../../../patterns/standstills.js';
import { overlaps } from '../../../patterns/time-spans.js';
import type { NodeHealthKind } from '../../verify/node-health/kind.js';
import { mayRepeatReads } from '../repeated-reads.js';
import { exchangesByNodeOf, nodeExchanges } from './traffic.js';

// Judges a node once more after the last request of the run: it may have stopped in the last burst, or stood still once.

type Result = TestResult<NodeHealthKind>;

const ROLL_CALLS = 2;
/** Other nodes are watched this many times, once a second, for a standstill of their own. */
const CONTROL_ROUNDS = 40;
const CONTROL_INTERVAL_MS = 1000;
/** A node may have waited for this many chats of applications although no other node was seen to. */
const MAX_UNSEEN_CHATS = 2;

export const maxRequestsAtEnd = (controls: number): number => ROLL_CALLS + CONTROL_ROUNDS * controls;

function rootRequest(ctx: CheckContext, node: string, nth: string): HttpRequest {
  const { path } = ctx.contract.endpoints.root;
  return { ...getRequest(ctx, { to: toNode(node), bearer: asNobody, path, nth, fresh: true }), isOptional: true, closesRun: true };
}

/** A proxy in front of a node responds in its place when the node hangs or is down. */
const isLost = ({ lost, reading }: Exchange): boolean => lost !== undefined || (reading.isFromGateway && (reading.status ?? 0) >= 502);
const isServed = (exchange: Exchange): boolean => hasResponse(exchange) && !isLost(exchange);

export const wholeRun = sharedAcrossCases(
  () => '',
  function* (_ctx, _: undefined) {
    let observations: readonly Observation[] = [];
    // Other test cases wait for the end of the load too, and may then send more.
    for (let known = -1; observations.length > known; observations = [...(yield* afterAll()).all()]) known = observations.length;
    const all = httpExchanges(observations).filter((exchange) => !isUninformative(exchange));
    const lostThroughBalancer = all.filter((exchange) => exchange.request.to.kind === 'balancer' && isLost(exchange));
    return { byNode: exchangesByNodeOf(observations), expensive: all.filter(({ request }) => isExpensive(request)), lostThroughBalancer };
  },
);

/** A request that was lost after a node's last response may have been lost on that node, even if it went through the balancer. */
function* callRoll(ctx: CheckContext, node: string, own: readonly Exchange[], lostElsewhere: readonly Exchange[]) {
  const lastServedMs = maxBy(own.filter(isServed), ({ fromMs }) => fromMs)?.fromMs;
  const isUnresolved = ({ toMs }: Exchange): boolean => lastServedMs !== undefined && toMs >= lastServedMs;
  const lostBefore = own.filter((exchange) => !isServed(exchange) && isUnresolved(exchange));
  const count = lostBefore.length === 0 && !lostElsewhere.some(isUnresolved) ? 0 : ROLL_CALLS;
  const requests = Array.from({ length: count }, (_, nth) => rootRequest(ctx, node, `roll-call-${nth + 1}`));
  return { lostBefore, calls: count === 0 ? [] : nodeExchanges(yield* observeAll(requests)) };
}

function stopped(node: string, lost: readonly Exchange[], of: number): Result {
  const data = { class: lost[0]?.lost ?? '', lost: lost.length, of, outages: 1, isBack: false, pattern: 'outages' } as const;
  const evidence = lost.map(({ request }) => request.key);
  return fail('no-answer', `${node} responded to none of its last ${lost.length} requests`, evidence, data);
}

/** A node that is busy with the chats of applications stands still too, but then so do the others. */
function* judgeStandstill(
  ctx: CheckContext,
  node: string,
  controls: readonly string[],
  rollCalls: readonly Exchange[],
): Judging<Result | undefined> {
  const { byNode, expensive } = yield* wholeRun(ctx, undefined);
  const waitsOn = (id: string, minMs: number): readonly Exchange[] =>
    [...(byNode.get(id) ?? []), ...(id === node ? rollCalls : [])].filter((read) => {
      const { request, lost, tookMs } = read;
      if (tookMs < minMs || request.effect !== 'read' || (lost !== undefined && !isTimeout(lost))) return false;
      const needsOnlyNode = !isExpensive(request) && !request.needsCache && !needsTokenLookup(request, ctx.cluster);
      const isAhead = (other: Exchange): boolean =>
        (other.request.factors.node ?? id) === id && other.fromMs <= read.fromMs && overlaps(other, read);
      return needsOnlyNode && request.step === undefined && !expensive.some(isAhead);
    });
  const longest = maxBy(waitsOn(node, DEFAULT_TIMEOUTS_MS.headersTimeoutMs), ({ tookMs }) => tookMs);
  if (longest === undefined || controls.length === 0) return undefined;
  const chatsMs = expensive.flatMap(({ request, http, tookMs }) => (request.chat && http?.status === 200 ? [tookMs] : []));
  const comparableMs = longest.tookMs / MAX_QUEUED_REQUESTS;
  if (longest.tookMs <= MAX_UNSEEN_CHATS * median(chatsMs)) return undefined;
  if ([...byNode.keys()].some((id) => id !== node && waitsOn(id, comparableMs).length > 0)) return undefined;
  for (let round = 1; round <= CONTROL_ROUNDS; round++) {
    const polls = controls.map((id) => ({ ...rootRequest(ctx, id, `control-${round}`), pauseMs: CONTROL_INTERVAL_MS }));
    const sent = nodeExchanges(yield* observeAll(polls));
    if (sent.length < polls.length || sent.some(({ tookMs }) => tookMs >= comparableMs)) return undefined;
  }
  const ms = Math.round(longest.tookMs);
  const data = { lost: 1, of: byNode.get(node)?.length ?? 1, delay: 'pauses', ms, elsewhere: 0 } as const;
  return fail('pauses', `${node} paused for ${ms} ms; no other node paused for even a quarter of that time`, [longest.request.key], data);
}

/** @param controls nodes that responded to every request */
export function* judgeAtEnd(ctx: CheckContext, node: string, controls: readonly string[]): Judging<Result | undefined> {
  const { byNode, lostThroughBalancer } = yield* wholeRun(ctx, undefined);
  // If all other nodes lost requests, they share a cause, such as a store.
  if (controls.length === 0 && byNode.size > 1) return undefined;
  const own = byNode.get(node) ?? [];
  const { lostBefore, calls } = yield* callRoll(ctx, node, own, lostThroughBalancer);
  if (calls.length === ROLL_CALLS && !calls.some(isServed)) return stopped(node, [...lostBefore, ...calls], own.length + calls.length);
  // Any other lost request fails a test case of its own.
  const hasLostOnlyPolls = own.every((exchange) => hasResponse(exchange) || exchange.request.pauseMs !== undefined);
  return mayRepeatReads(ctx) && hasLostOnlyPolls ? yield* judgeStandstill(ctx, node, controls, calls) : undefined;
}
