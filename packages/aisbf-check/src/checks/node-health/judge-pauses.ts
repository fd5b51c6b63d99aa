import type { Exchange } from '../../contracts/exchange.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { PAUSE_MS, pausesOf } from '../../patterns/pauses.js';
import type { CheckContext } from '../core/check.js';
import { type Judging, observeAll, together } from '../core/judging.js';
import { fail } from '../core/results.js';
import { asNobody, getRequest, toNode } from '../probes/http.js';
import { withoutQueuedRequests } from '../scenarios/queued-requests.js';
import { undisturbed } from '../scenarios/repeated-reads.js';
import type { NodeHealthKind } from './kind.js';
import { nodeExchanges } from './traffic.js';
import { watchNode } from './watch.js';

/** This many other nodes are enough as controls. */
export const MAX_PAUSE_CONTROLS = 2;
/** A node that seems to pause is watched together with the controls for at most this many rounds (about 15 s). */
const MAX_ROUNDS = 60;
/** A single request per round would too often miss a link that delays 1 packet in 10. */
const REQUESTS_PER_ROUND = 3;
/** The maximum number of extra requests for one node. */
export const MAX_PAUSE_REQUESTS = MAX_ROUNDS * REQUESTS_PER_ROUND;
const ROUND_INTERVAL_MS = 250;
/** Watching stops after this many rounds (6 s) without a pause. */
const MAX_QUIET_ROUNDS = 24;

const roundRequests = (ctx: CheckContext, node: string, round: number): readonly HttpRequest[] =>
  Array.from({ length: REQUESTS_PER_ROUND }, (_, nth) =>
    getRequest(ctx, {
      to: toNode(node),
      bearer: asNobody,
      path: ctx.contract.endpoints.root.path,
      nth: `again-${round + 1}-${nth + 1}`,
      fresh: true,
      pauseMs: ROUND_INTERVAL_MS,
    }),
  );

/** Returns the requests that were sent to a node before the watching began. */
type EarlierTraffic = (node: string) => readonly Exchange[];

/** True if a request other than a chat was slow while the same path was fast at another time. This only raises a suspicion: a first request is often slow. */
function seemsToPause(exchanges: readonly Exchange[]): boolean {
  const responses = exchanges.filter(({ request, http }) => http !== undefined && request.chat === undefined);
  const quick = new Set(responses.filter(({ tookMs }) => tookMs < PAUSE_MS).map(({ request }) => request.path));
  return responses.some(({ request, tookMs }) => tookMs >= PAUSE_MS && quick.has(request.path));
}

/** Returns the time within which 90% of the responses came. */
function p90Ms(exchanges: readonly Exchange[]): number {
  const times = exchanges.map(({ tookMs }) => tookMs).toSorted((a, b) => a - b);
  return times[Math.floor(0.9 * times.length)] ?? 0;
}

/** Finds the pauses of the first node compared with the others. It uses `GET /`, which only the node itself or its link can delay. */
function pausesIn({ contract }: CheckContext, sent: readonly (readonly Exchange[])[]) {
  const isRoot = ({ request, http }: Exchange): boolean => http !== undefined && request.path === contract.endpoints.root.path;
  const [suspect = [], ...controls] = sent.map((one) => one.filter(isRoot));
  const pauses = pausesOf(suspect, controls.flat());
  return { ...pauses, of: suspect.length, exceedsJitter: pauses.longestMs >= 2 * p90Ms(controls.flat()) };
}

/** Polls the nodes side by side until the first one has paused often enough, or has not paused for a while. */
function* watchWithControls(
  ctx: CheckContext,
  nodes: readonly string[],
  earlierTraffic: EarlierTraffic,
): Judging<ReturnType<typeof pausesIn>> {
  let sent = yield* together(nodes.map((node) => watchNode(ctx, node, earlierTraffic(node))));
  let [pauseCount, lastPauseRound] = [0, 0];
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const { moments, elsewhere, standsOut } = pausesIn(ctx, sent);
    if (moments > pauseCount) [pauseCount, lastPauseRound] = [moments, round];
    if (standsOut || elsewhere > moments || round - lastPauseRound >= MAX_QUIET_ROUNDS) break;
    const observations = yield* observeAll(nodes.flatMap((node) => roundRequests(ctx, node, round)));
    sent = sent.map((exchanges, index) => [
      ...exchanges,
      ...nodeExchanges(observations.slice(index * REQUESTS_PER_ROUND, (index + 1) * REQUESTS_PER_ROUND)),
    ]);
  }
  return pausesIn(ctx, sent);
}

/**
 * Tests whether a node pauses briefly while other nodes, watched at the same time, do not. Typical causes are garbage collection, CPU
 * starvation and packet loss.
 *
 * @param controls nodes that responded to every request
 */
export function* judgePauses(
  ctx: CheckContext,
  node: string,
  controls: readonly string[],
  earlierTraffic: EarlierTraffic,
): Judging<TestResult<NodeHealthKind> | undefined> {
  const exchanges = yield* watchNode(ctx, node, earlierTraffic(node));
  if (controls.length === 0) return undefined;
  const controlTraffic = controls.map(earlierTraffic);
  const unqueued = withoutQueuedRequests(ctx, exchanges, controlTraffic);
  if (!seemsToPause(undisturbed(unqueued, controlTraffic.flat()))) return undefined;
  const { moments, of, late, longestMs, elsewhere, standsOut, exceedsJitter } = yield* watchWithControls(
    ctx,
    [node, ...controls],
    earlierTraffic,
  );
  // If all nodes are often nearly that late, chance decides which of them crosses the threshold.
  if (!standsOut || !exceedsJitter) return undefined;
  const reason = `${node} was late ${moments} times in ${of} responses, by up to ${longestMs} ms; other nodes ${elsewhere} times`;
  return fail(
    'pauses',
    reason,
    late.map(({ request }) => request.key),
    { lost: moments, of, delay: 'pauses', ms: longestMs, elsewhere },
  );
}
