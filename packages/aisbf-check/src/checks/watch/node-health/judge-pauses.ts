import type { Exchange } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observeAll, together } from '../../../engine/judging.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { fail } from '../../../engine/results.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import type { Distance } from '../../../patterns/distance.js';
import { PAUSE_MS, pausesOf } from '../../../patterns/pauses.js';
import { quantile } from '../../../patterns/quantile.js';
import { netLengthMs } from '../../../patterns/time-spans.js';
import type { NodeHealthKind } from '../../verify/node-health/kind.js';
import { withoutQueuedRequests } from '../queued-requests.js';
import { notBehindLongResponses } from '../repeated-reads.js';
import { confirmSuspect, MAX_CONFIRMATION_ROUNDS } from '../window.js';
import { nodeExchanges } from './traffic.js';
import { watchNode } from './watch.js';

// Detects a node that stalls briefly. The suspect is polled side by side with healthy nodes, the "controls", to rule out that this machine
// or its network causes the delays.

export const MAX_PAUSE_CONTROLS = 2;
/** A single request per round would too often miss a link that delays 1 packet in 10. */
const REQUESTS_PER_ROUND = 3;
export const MAX_PAUSE_REQUESTS = MAX_CONFIRMATION_ROUNDS * REQUESTS_PER_ROUND;
const ROUND_INTERVAL_MS = 250;
/** Watching stops after this many rounds (6 s) without a pause. */
const MAX_QUIET_ROUNDS = 25;

/** A control may be late this often for no reason. */
const MAX_STRAY_PAUSES = 1;
/** Fewer pauses may be the chats of applications, which have met no control by chance. */
const MIN_PAUSES_IF_CHATS_BLOCK = 7;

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

type EarlierTraffic = (node: string) => readonly Exchange[];

/**
 * True if a path was slow at one time and fast at another. Chats are ignored.
 * This only raises a suspicion, because the first request for a path is often slow.
 */
function seemsToPause(exchanges: readonly Exchange[]): boolean {
  const responses = exchanges.filter(({ request, http }) => http !== undefined && request.chat === undefined);
  const fastPaths = new Set(responses.filter((response) => netLengthMs(response) < PAUSE_MS).map(({ request }) => request.path));
  return responses.some((response) => netLengthMs(response) >= PAUSE_MS && fastPaths.has(response.request.path));
}

/**
 * Compares the suspect's pauses with those of the controls. It uses `GET /`, which only the node itself or its link can delay.
 * @param trafficPerNode the requests to the suspect, followed by those to each control
 */
function comparePauses({ contract }: CheckContext, trafficPerNode: readonly (readonly Exchange[])[], distance: Distance) {
  const isRoot = ({ request, http }: Exchange): boolean => http !== undefined && request.path === contract.endpoints.root.path;
  const [suspect = [], ...controls] = trafficPerNode.map((exchanges) => distance.markGenerously(exchanges.filter(isRoot)));
  const { pauseCount, controlPauseCount, standsOut, late, longestMs } = pausesOf(suspect, controls.flat());
  // The longest pause must clearly exceed the slow responses of the controls. Otherwise it may be ordinary jitter.
  const controlDurations = controls.flat().map(netLengthMs);
  const exceedsJitter = longestMs >= 2 * quantile(controlDurations, 0.9);
  return { pauseCount, controlPauseCount, pausesMoreOften: standsOut, late, longestMs, responseCount: suspect.length, exceedsJitter };
}

/** Polls the suspect (the first node) and the controls until it is clear which pauses more often, or the suspect stops pausing. */
function* watchWithControls(
  ctx: CheckContext,
  nodes: readonly string[],
  earlierTraffic: EarlierTraffic,
  doChatsBlock: boolean,
  distance: Distance,
): Judging<ReturnType<typeof comparePauses> | undefined> {
  let trafficPerNode = yield* together(nodes.map((node) => watchNode(ctx, node, earlierTraffic(node))));
  let comparison = comparePauses(ctx, trafficPerNode, distance);
  // Pauses of the controls show that applications keep the nodes busy, which explains every pause. Where chats block, one is enough.
  const isBusy = (): boolean => comparison.controlPauseCount > (doChatsBlock ? 0 : Math.min(comparison.pauseCount, MAX_STRAY_PAUSES));
  const isDecided = (): boolean =>
    isBusy() || (comparison.pausesMoreOften && (!doChatsBlock || comparison.pauseCount >= MIN_PAUSES_IF_CHATS_BLOCK));
  if (isDecided()) return isBusy() ? undefined : comparison;
  return yield* confirmSuspect<typeof comparison>(MAX_QUIET_ROUNDS, function* (round) {
    const observations = yield* observeAll(nodes.flatMap((node) => roundRequests(ctx, node, round)));
    trafficPerNode = trafficPerNode.map((exchanges, index) => {
      const observationsOfNode = observations.slice(index * REQUESTS_PER_ROUND, (index + 1) * REQUESTS_PER_ROUND);
      return [...exchanges, ...nodeExchanges(observationsOfNode)];
    });
    const knownPauses = comparison.pauseCount;
    comparison = comparePauses(ctx, trafficPerNode, distance);
    if (isDecided()) return isBusy() ? 'give-up' : { proof: comparison };
    return comparison.pauseCount > knownPauses ? 'late' : 'on-time';
  });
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
  doChatsBlock: boolean,
  distance: Distance,
): Judging<TestResult<NodeHealthKind> | undefined> {
  const exchanges = distance.markGenerously(yield* watchNode(ctx, node, earlierTraffic(node)));
  if (controls.length === 0) return undefined;
  const controlTraffic = controls.map((control) => distance.markGenerously(earlierTraffic(control)));
  // Delays with another explanation, such as waiting behind this run's own requests, are left out.
  const unqueued = withoutQueuedRequests(ctx, exchanges, controlTraffic);
  if (!seemsToPause(notBehindLongResponses(unqueued, controlTraffic.flat()))) return undefined;
  const comparison = yield* watchWithControls(ctx, [node, ...controls], earlierTraffic, doChatsBlock, distance);
  if (!comparison?.pausesMoreOften || !comparison.exceedsJitter) return undefined;
  const { pauseCount, controlPauseCount, responseCount, late, longestMs } = comparison;
  const reason = `${node} was late ${pauseCount} times in ${responseCount} responses, by up to ${longestMs} ms; other nodes ${controlPauseCount} times`;
  const evidence = late.map(({ request }) => request.key);
  return fail('pauses', reason, evidence, {
    // The field `lost` counts the pauses here. No request was lost.
    lost: pauseCount,
    of: responseCount,
    delay: 'pauses',
    ms: longestMs,
    elsewhere: controlPauseCount,
  });
}
