import type { Exchange } from '../../../contracts/exchange.js';
import { connectionRequests } from '../../../engine/balancer/new-connections.js';
import type { CheckContext } from '../../../engine/check.js';
import { fetchJsonBody } from '../../../engine/endpoint.js';
import { afterAll, attempt, type Judging, observeAll, together } from '../../../engine/judging.js';
import { globalIdentities, probedNodes, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, getRequest, longResponseRequest, toNode } from '../../../engine/probes/http.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { distanceIn } from '../../../patterns/distance.js';
import { groupRequestsBySite } from '../../../patterns/series.js';
import { severalNodesStoodStill } from '../../../patterns/standstills.js';
import type { NodeHealthKind } from '../../verify/node-health/kind.js';
import { DELIVERY_REQUESTS, deliveryRequests, judgeDelivery, PADDING_BYTES } from '../delivery.js';
import { maxRepeatedReads, repeatFailedRead } from '../repeated-reads.js';
import { judgeAtEnd, maxRequestsAtEnd, wholeRun } from './end-of-run.js';
import { judgePauses, MAX_PAUSE_CONTROLS, MAX_PAUSE_REQUESTS } from './judge-pauses.js';
import { judgeLinks } from './links.js';
import { outagesOf } from './outages.js';
import { overloadRejectionsOf } from './overload.js';
import { maxRepeatedCalls, repeatCalls } from './repeated-calls.js';
import { detectLostLargeResponses, responseSizesOf, withMinimumSize } from './sizes.js';
import { judgeSpeed, SPEED_REQUESTS } from './speed.js';
import { exchangesByNodeOf, nodeExchanges } from './traffic.js';
import { slowTransferOf } from './transfer.js';
import { watchNode, watchRequests } from './watch.js';
import { findWorkerDisagreement, hasErrors } from './workers.js';

/** A node's worker processes are sampled with this many connections. A bad worker that gets 1 in 8 connections is missed in 20% of runs. */
export const WORKER_CONNECTIONS = 12;
/** The number of further long responses that confirm a suspicion. */
const LONG_RESPONSES = 2;
/** No polls confirm an outage late in the run, so it must have cost this many requests. */
const MIN_LOST_WITHOUT_POLLS = 3;

type Result = TestResult<NodeHealthKind>;

/**
 * Builds requests that make the node look up a user's token. They use separate connections, to reach different workers.
 * They are sent after the chats, because a node responds to them with 400, and rate limiters count such responses.
 */
function tokenLookupRequests(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const [user] = userIdentities(ctx.cluster);
  if (user?.username === undefined) return [];
  const { path } = ctx.contract.userProbe(user.username);
  const bearer = asIdentity(user.id);
  return Array.from({ length: WORKER_CONNECTIONS }, (_, index) => ({
    ...getRequest(ctx, { to: toNode(node), bearer, path, nth: `worker-${index + 1}`, fresh: true }),
    afterChats: true,
  }));
}

function longRequest(ctx: CheckContext, node: string, nth?: number): HttpRequest | undefined {
  const [identity] = [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)];
  if (identity === undefined) return undefined;
  return longResponseRequest(toNode(node), asIdentity(identity.id), ctx.contract.chatPath(identity.username), PADDING_BYTES, nth);
}

const longRequestRepeats = (ctx: CheckContext, node: string): readonly HttpRequest[] =>
  Array.from({ length: LONG_RESPONSES }, (_, index) => longRequest(ctx, node, index + 1)).flatMap((request) => request ?? []);

const trafficOfRun = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined) {
    const observations = [...(yield* afterAll()).all()];
    const unmarked = exchangesByNodeOf(observations);
    const distance = distanceIn(ctx, [...unmarked.values()].flat());
    const trafficEntries = [...unmarked].map(([node, exchanges]) => [node, distance.mark(exchanges)] as const);
    const byNode = new Map(trafficEntries);
    // On these nodes, identical requests fail intermittently with a server error.
    const failingNodes = new Set(trafficEntries.filter(([, exchanges]) => hasErrors(exchanges)).map(([node]) => node));
    const fullyResponding = trafficEntries.filter(([, exchanges]) => exchanges.every(({ http }) => http !== undefined));
    const healthyNodes = new Set(fullyResponding.map(([node]) => node).filter((node) => !failingNodes.has(node)));
    const allExchanges = [...byNode.values()].flat();
    const hasFailures = allExchanges.some(({ http }) => http === undefined || http.status >= 500);
    const directToNodes = observations.filter(({ question }) => question.factors.entry === 'direct');
    const series = hasFailures ? groupRequestsBySite(directToNodes, ctx.cluster) : [];
    const seriesWithFailures = series.filter(
      ({ site: [, dependency], samples }) => dependency?.kind !== 'provider' && samples.some(({ failed }) => failed),
    );
    const responseSizes = responseSizesOf(byNode.values());
    return { observations, byNode, responseSizes, failingNodes, healthyNodes, allExchanges, seriesWithFailures, distance };
  },
);

const keysOf = (exchanges: readonly Exchange[]): readonly string[] => exchanges.map(({ request }) => request.key);

/** A single lost response is confirmed with more long ones. */
function* judgeSizes(
  ctx: CheckContext,
  node: string,
  measuredSizes: ReadonlyMap<string, number>,
  exchanges: readonly Exchange[],
): Judging<Result | undefined> {
  const paddedRequest = longRequest(ctx, node);
  // The response repeats the request's padding, so the minimum size of the response is known even if no node delivered it.
  const sizes = paddedRequest === undefined ? measuredSizes : withMinimumSize(measuredSizes, paddedRequest, 2 * PADDING_BYTES);
  const minStalledForSuspicion = 1;
  const needsConfirmation =
    detectLostLargeResponses(exchanges, sizes, minStalledForSuspicion) !== undefined &&
    detectLostLargeResponses(exchanges, sizes) === undefined;
  let confirmations: readonly Exchange[] = [];
  if (needsConfirmation) confirmations = nodeExchanges(yield* observeAll(longRequestRepeats(ctx, node)));
  const stalled = detectLostLargeResponses([...exchanges, ...confirmations], sizes);
  if (stalled === undefined) return undefined;
  const { lost, arrivedBytes, stalledBytes } = stalled;
  const reason = `${lost.length} responses from ${node} with ${stalledBytes} bytes or more were truncated or lost; all up to ${arrivedBytes} bytes arrived`;
  const [first] = lost;
  return fail('no-answer', reason, keysOf(lost), {
    class: first?.lost ?? '',
    pattern: 'size',
    arrivedBytes,
    stalledBytes,
    lost: lost.length,
    of: exchanges.length,
  });
}

/** One slow transfer may be due to a pause, so it is confirmed with 2 more. */
function* judgeTransfer(
  ctx: CheckContext,
  node: string,
  exchanges: readonly Exchange[],
  byNode: ReadonlyMap<string, readonly Exchange[]>,
): Judging<Result | undefined> {
  const others = [...byNode].filter(([nodeId]) => nodeId !== node).map(([, traffic]) => traffic);
  if (slowTransferOf(exchanges, others) === undefined) return undefined;
  const confirmations = nodeExchanges(yield* observeAll(longRequestRepeats(ctx, node)));
  const slow = slowTransferOf([...exchanges, ...confirmations], others);
  if (slow === undefined || confirmations.length === 0) return undefined;
  const { bytes, ms, othersMs } = slow;
  const reason = `a response of ${bytes} bytes takes ${ms} ms to transfer from ${node}, and ${othersMs} ms from another node`;
  return fail('too-slow', reason, keysOf(confirmations), { ms, othersMs, arrivedBytes: bytes, onLongResponses: true, delay: 'by-size' });
}

function judgeOutages(node: string, exchanges: readonly Exchange[], minLost = 1): Result | undefined {
  const found = outagesOf(exchanges);
  if (found === undefined || found.lost.length < minLost) return undefined;
  const { lost, of, outages, isBack } = found;
  const reason = `${node} was down ${outages === 1 ? 'once' : `${outages} times`} during the run, and served every request in between`;
  const [first] = lost;
  return fail('no-answer', reason, keysOf(lost), {
    class: first?.lost ?? '',
    pattern: 'outages',
    lost: lost.length,
    of,
    outages,
    isBack,
  });
}

function judgeOverload(node: string, exchanges: readonly Exchange[]): Result | undefined {
  const refusals = overloadRejectionsOf(exchanges);
  if (refusals === undefined) return undefined;
  const { lost, of, limit } = refusals;
  const when = limit === 0 ? '' : ` while ${limit} or more others were in flight, and none with fewer`;
  const data = { status: 503, pattern: 'at-once', limit, lost: lost.length, of } as const;
  return fail('unexpected-status', `${node} returned 503 to ${lost.length} of ${of} requests${when}`, keysOf(lost), data);
}

function judgeWorkers(ctx: CheckContext, node: string, exchanges: readonly Exchange[], doOtherNodesFail: boolean): Result | undefined {
  const disagreement = findWorkerDisagreement(ctx, exchanges, doOtherNodesFail);
  if (disagreement === undefined) return undefined;
  const { differsIn, lost, of } = disagreement;
  const reason = `${node} responded to ${lost.length} of ${of} requests differently from other, identical requests`;
  const data = { pattern: 'workers', differsIn, lost: lost.length, of } as const;
  if (differsIn === 'errors') return fail('unexpected-status', reason, keysOf(lost), { ...data, status: lost[0]?.http?.status ?? 500 });
  return fail('refused', reason, keysOf(lost), { ...data, refusal: 'unknown-token' });
}

/** Follow-up requests for the whole cluster are assigned to the test case of the first node. */
const isFirstNode = ({ cluster }: CheckContext, node: string): boolean => probedNodes(cluster)[0]?.id === node;

/**
 * Tests whether a node treats identical requests alike, regardless of time, response size, concurrency and worker process. It evaluates
 * the traffic that all checks sent to the node, and reports the first pattern that it finds.
 */
export function* judgeConsistentResponses(ctx: CheckContext, node: string): Judging<Result> {
  yield* observeAll([...tokenLookupRequests(ctx, node), ...deliveryRequests(ctx, toNode(node))]);
  const rootPageAttempts = yield* together(connectionRequests(ctx, node).map((request) => attempt(fetchJsonBody(ctx, request, 'root'))));
  const traffic = yield* trafficOfRun(ctx, undefined);
  const { observations, byNode, responseSizes, failingNodes, healthyNodes, allExchanges, seriesWithFailures, distance } = traffic;
  const earlierTraffic = (nodeId: string): readonly Exchange[] => byNode.get(nodeId) ?? [];
  const exchanges = earlierTraffic(node);
  // Timings are compared with healthy nodes only, because a node that failed some requests may be late for its own reasons.
  const comparisonNodes = probedNodes(ctx.cluster)
    .map(({ id }) => id)
    .filter((id) => id !== node && healthyNodes.has(id))
    .slice(0, MAX_PAUSE_CONTROLS);
  const failedSeries = seriesWithFailures.find(({ site: [component] }) => component.kind === 'node' && component.id === node);
  const doChatsBlock = severalNodesStoodStill(observations);
  const doOtherNodesFail = [...failingNodes].some((id) => id !== node);

  /** Looks for failures that affect any kind of request. */
  function* judgeWholeNode(): Judging<Result | undefined> {
    let failure = judgeOutages(node, yield* watchNode(ctx, node, exchanges));
    failure ??= judgeOverload(node, exchanges);
    failure ??= judgeWorkers(ctx, node, exchanges, doOtherNodesFail);
    failure ??= yield* judgeDelivery(ctx, toNode(node));
    if (healthyNodes.has(node)) failure ??= yield* judgePauses(ctx, node, comparisonNodes, earlierTraffic, doChatsBlock, distance);
    return failure;
  }
  /** Looks for one kind of read request that is late. If reads failed instead, repeats them to give the later diagnosis more samples. */
  function* judgeSingleRead(): Judging<Result | undefined> {
    if (failedSeries !== undefined) {
      yield* repeatFailedRead(ctx, toNode(node), failedSeries.samples, allExchanges);
      return undefined;
    }
    // A chat that blocks a node delays every kind of read.
    if (doChatsBlock) return undefined;
    return yield* judgeLinks(ctx, node, comparisonNodes, earlierTraffic, distance);
  }
  /** Repeats calls for the whole cluster, to give the later diagnosis more samples. It never returns a failure. */
  function* repeatClusterCalls(): Judging<undefined> {
    if (isFirstNode(ctx, node)) yield* repeatCalls(ctx, observations);
    return undefined;
  }
  function* findFirstFailure(): Judging<Result | undefined> {
    let failure = yield* judgeSizes(ctx, node, responseSizes, exchanges);
    if (failure !== undefined) return failure;
    const concurrencyLimit = overloadRejectionsOf(exchanges)?.limit ?? 0;
    if (concurrencyLimit > 0) failure = judgeOverload(node, exchanges);
    failure ??= yield* judgeSpeed(ctx, node, exchanges, byNode, distance);
    failure ??= yield* judgeTransfer(ctx, node, exchanges, byNode);
    if (failure !== undefined) return failure;
    const results = yield* together([judgeWholeNode(), judgeSingleRead(), repeatClusterCalls()]);
    return results.find((result) => result !== undefined);
  }

  const hasLostRequests = exchanges.some(({ lost }) => lost !== undefined);
  let firstFailure = (yield* findFirstFailure()) ?? (yield* judgeAtEnd(ctx, node, comparisonNodes));
  // A node may go down and come back while it serves as the control of another.
  firstFailure ??= judgeOutages(node, (yield* wholeRun(ctx, undefined)).byNode.get(node) ?? [], MIN_LOST_WITHOUT_POLLS);
  if (firstFailure !== undefined) return firstFailure;
  const successfulRoot = rootPageAttempts.find((root) => root.kind === 'value');
  if (successfulRoot === undefined || hasLostRequests) {
    const reason = `the failed requests to ${node} do not correlate with time, size or concurrency`;
    return notApplicable('inconclusive', reason, [], { because: 'no-pattern' });
  }
  return pass(`${node} responded alike to ${exchanges.length} requests`, successfulRoot.value.evidence, { of: exchanges.length });
}

export const maxSteadyCompletions = (ctx: CheckContext, node: string): number =>
  isFirstNode(ctx, node) &&
  (ctx.cluster.routes.length > 0 || ctx.cluster.specs?.some(({ steps }) => steps.some(({ effect }) => effect === 'spends')))
    ? maxRepeatedCalls(ctx)
    : 0;

export const maxSteadyRequests = (ctx: CheckContext, node: string): number =>
  maxSteadyCompletions(ctx, node) +
  tokenLookupRequests(ctx, node).length +
  connectionRequests(ctx, node).length +
  DELIVERY_REQUESTS +
  LONG_RESPONSES +
  watchRequests(ctx, node).length +
  MAX_PAUSE_REQUESTS +
  maxRepeatedReads(ctx, MAX_PAUSE_CONTROLS) +
  maxRequestsAtEnd(MAX_PAUSE_CONTROLS) +
  SPEED_REQUESTS;
