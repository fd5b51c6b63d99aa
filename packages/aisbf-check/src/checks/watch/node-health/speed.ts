import { type Exchange, hasResponse } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observeAll } from '../../../engine/judging.js';
import { asNobody, getRequest, toNode } from '../../../engine/probes/http.js';
import { fail } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import type { Distance } from '../../../patterns/distance.js';
import { isMostOfKeptReads, isSlow } from '../../../patterns/slow-thresholds.js';
import { detectConstantSlowness, MIN_WAITS_IF_BUSY } from '../../../patterns/slowness.js';
import { netLengthMs } from '../../../patterns/time-spans.js';
import type { NodeHealthKind } from '../../verify/node-health/kind.js';
import { nodeExchanges } from './traffic.js';

type Result = TestResult<NodeHealthKind>;
type Traffic = ReadonlyMap<string, readonly Exchange[]>;

/** A node that seems slow gets this many further requests as confirmation. */
const CONFIRMATIONS = 2;
export const SPEED_REQUESTS = CONFIRMATIONS + MIN_WAITS_IF_BUSY;

/** Chats are excluded, because their duration depends on the provider. */
const hasComparableDuration = ({ request, http }: Exchange): boolean => request.chat === undefined && http !== undefined;

/** A node that is starved of CPU also has a few quick responses. So connecting is blamed only if most reads on kept connections were quick. */
function delayOfNewConnections(reads: readonly Exchange[], delayMs: number) {
  const durations = reads.filter(({ request }) => !request.fresh).map(netLengthMs);
  const quick = durations.filter((readMs) => !isSlow(readMs, 'response') || isSlow(delayMs, 'response', readMs));
  return isMostOfKeptReads(quick.length, durations.length)
    ? ({ onNewConnections: true, delay: 'slow-to-connect' } as const)
    : ({ delay: 'slow' } as const);
}

/** Returns a failure if even the node's quickest response is slow compared with the other nodes. */
function slowResult(node: string, exchanges: readonly Exchange[], trafficByNode: Traffic): Result | undefined {
  const responses = exchanges.filter(hasComparableDuration);
  const onNewConnections = responses.filter(({ request }) => request.fresh);
  // One fast response on a new connection clears the node. Returning early avoids scanning the traffic of a large cluster for each node.
  if (onNewConnections.some((response) => !isSlow(netLengthMs(response), 'response'))) return undefined;
  const otherNodesResponses = [...trafficByNode]
    .filter(([nodeId]) => nodeId !== node)
    .flatMap(([, traffic]) => traffic.filter(hasComparableDuration));
  // First all reads are compared, and then only new connections, because connecting may be the only slow step.
  const reads = responses.filter(({ request }) => request.method === 'GET');
  const othersOnNewConnections = otherNodesResponses.filter(({ request }) => request.fresh);
  const generalSlowness = detectConstantSlowness(reads, otherNodesResponses);
  const slowness = generalSlowness ?? detectConstantSlowness(onNewConnections, othersOnNewConnections);
  if (slowness === undefined) return undefined;
  const { quickest, of, ms, othersMs, distanceMs } = slowness;
  const isSeenOnNewConnections = generalSlowness === undefined;
  const connectionNote = isSeenOnNewConnections ? ' on new connections' : '';
  const reason = `the fastest of ${of} responses from ${node}${connectionNote} took ${ms} ms; another node responds within ${othersMs} ms`;
  const connectionData = isSeenOnNewConnections ? delayOfNewConnections(reads, ms) : {};
  const data = { ms, othersMs, ...omitUndefined({ distanceMs }), failed: of, of, ...connectionData };
  const evidence = quickest.map(({ request }) => request.key);
  return fail('too-slow', reason, evidence, data);
}

/** Tests whether a node delays every response, or the first on each connection. A suspect is probed again after the run's main load. */
export function* judgeSpeed(
  ctx: CheckContext,
  node: string,
  exchanges: readonly Exchange[],
  trafficByNode: Traffic,
  distance: Distance,
): Judging<Result | undefined> {
  if (slowResult(node, exchanges, trafficByNode) === undefined) return undefined;
  const { path } = ctx.contract.endpoints.root;
  const confirmation = (nth: number) => getRequest(ctx, { to: toNode(node), bearer: asNobody, path, nth: `speed-${nth + 1}`, fresh: true });
  const confirmations = Array.from({ length: CONFIRMATIONS }, (_, nth) => confirmation(nth));
  const confirmed = distance.mark(nodeExchanges(yield* observeAll(confirmations)));
  // A node that is stuck on a lost chat cannot show that its first responses were not merely unlucky.
  if (!confirmed.some(hasResponse) && exchanges.some((one) => one.request.chat !== undefined && !hasResponse(one))) return undefined;
  let all = [...exchanges, ...confirmed];
  const isSlowRoot = (read: Exchange): boolean => read.request.path === path && isSlow(netLengthMs(read), 'response');
  const areOthersBusy = [...trafficByNode].some(
    ([nodeId, traffic]) => nodeId !== node && distance.markGenerously(traffic).some(isSlowRoot),
  );
  // A burst may wait in one queue behind the chats of applications. Requests in a row find the gaps between those.
  for (let nth = CONFIRMATIONS; areOthersBusy && nth < SPEED_REQUESTS && slowResult(node, all, trafficByNode) !== undefined; nth++) {
    const [next] = distance.mark(nodeExchanges(yield* observeAll([{ ...confirmation(nth), isOptional: true }])));
    if (next?.http === undefined) break;
    all = [...all, next];
  }
  return slowResult(node, all, trafficByNode);
}
