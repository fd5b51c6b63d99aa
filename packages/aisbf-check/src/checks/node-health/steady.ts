import type { Exchange } from '../../contracts/exchange.js';
import type { HttpRequest } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { seriesOf } from '../../patterns/series.js';
import { severalNodesStoodStill } from '../../patterns/standstills.js';
import type { CheckContext } from '../core/check.js';
import { afterAll, attempt, type Judging, observeAll, together } from '../core/judging.js';
import { globalIdentities, probedNodes, userIdentities } from '../core/nodes.js';
import { fail, notApplicable, pass } from '../core/results.js';
import { shared } from '../core/shared.js';
import { asIdentity, getRequest, longResponseRequest, toNode } from '../probes/http.js';
import { DELIVERY_REQUESTS, deliveryRequests, judgeDelivery, PADDING_BYTES } from '../scenarios/delivery.js';
import { bodyOf } from '../scenarios/endpoint.js';
import { connectionRequests } from '../scenarios/new-connections.js';
import { maxRepeatedCalls, repeatCalls } from '../scenarios/repeated-calls.js';
import { maxRepeatedReads, repeatFailed } from '../scenarios/repeated-reads.js';
import { judgePauses, MAX_PAUSE_CONTROLS, MAX_PAUSE_REQUESTS } from './judge-pauses.js';
import type { NodeHealthKind } from './kind.js';
import { judgeLinks } from './links.js';
import { outagesOf } from './outages.js';
import { overloadRejectionsOf } from './overload.js';
import { responseSizesOf, stalledOf, withMinimumSize } from './sizes.js';
import { judgeSpeed, SPEED_REQUESTS } from './speed.js';
import { nodeExchanges, trafficOf } from './traffic.js';
import { slowTransferOf } from './transfer.js';
import { watchNode, watchRequests } from './watch.js';
import { findWorkerDisagreement, hasErrors } from './workers.js';

/** With 12 connections, a bad worker that takes 1 connection in 8 is missed in 20% of runs. */
export const WORKER_CONNECTIONS = 12;
const LONG_RESPONSES = 2;

type Result = TestResult<NodeHealthKind>;

/** Returns token lookups on separate connections, to reach different workers. They are sent late, because rate limiters count their 400s. */
function lookups(ctx: CheckContext, node: string): readonly HttpRequest[] {
  const [user] = userIdentities(ctx.cluster);
  if (user?.username === undefined) return [];
  const { path } = ctx.contract.userProbe(user.username);
  const bearer = asIdentity(user.id);
  return Array.from({ length: WORKER_CONNECTIONS }, (_, index) => ({
    ...getRequest(ctx, { to: toNode(node), bearer, path, nth: `worker-${index + 1}`, fresh: true }),
    afterChats: true,
  }));
}

/** Returns a request with a long response, or undefined if no declared identity may chat. */
function longRequest(ctx: CheckContext, node: string, nth?: number): HttpRequest | undefined {
  const [identity] = [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)];
  if (identity === undefined) return undefined;
  return longResponseRequest(toNode(node), asIdentity(identity.id), ctx.contract.chatPath(identity.username), PADDING_BYTES, nth);
}

const longRequestRepeats = (ctx: CheckContext, node: string): readonly HttpRequest[] =>
  Array.from({ length: LONG_RESPONSES }, (_, index) => longRequest(ctx, node, index + 1)).flatMap((request) => request ?? []);

/** Waits for all other checks and indexes their traffic. The test cases of all nodes share the result. */
const runTraffic = shared(
  () => '',
  function* (ctx, _: undefined) {
    const observations = [...(yield* afterAll()).all()];
    const byNode = trafficOf(observations);
    // `failing` holds the nodes on which identical requests fail intermittently with a server error.
    const failing = new Set([...byNode].flatMap(([node, exchanges]) => (hasErrors(exchanges) ? [node] : [])));
    const all = [...byNode.values()].flat();
    const direct = observations.filter(({ question }) => question.factors.entry === 'direct');
    const series = all.some(({ http }) => (http?.status ?? 500) >= 500) ? seriesOf(direct, ctx.cluster) : [];
    // `troubled` holds the request series with failures that are not specific to a provider.
    const troubled = series.filter(({ site, samples }) => site[1]?.kind !== 'provider' && samples.some(({ failed }) => failed));
    // `well` holds the nodes that responded to every request and are not failing.
    const well = [...byNode].flatMap(([node, exchanges]) =>
      !failing.has(node) && exchanges.every(({ http }) => http !== undefined) ? node : [],
    );
    return { observations, byNode, lengths: responseSizesOf(byNode.values()), failing, all, troubled, well: new Set(well) };
  },
);

const keysOf = (sent: readonly Exchange[]): readonly string[] => sent.map(({ request }) => request.key);

/** Tests whether the node loses responses above a certain size. A single lost response is confirmed with more long ones. */
function* judgeSizes(
  ctx: CheckContext,
  node: string,
  measuredSizes: ReadonlyMap<string, number>,
  exchanges: readonly Exchange[],
): Judging<Result | undefined> {
  const long = longRequest(ctx, node);
  const lengths = long === undefined ? measuredSizes : withMinimumSize(measuredSizes, long, 2 * PADDING_BYTES);
  const needsConfirmation = stalledOf(exchanges, lengths, 1) !== undefined && stalledOf(exchanges, lengths) === undefined;
  const stalled = stalledOf(
    needsConfirmation ? [...exchanges, ...nodeExchanges(yield* observeAll(longRequestRepeats(ctx, node)))] : exchanges,
    lengths,
  );
  if (stalled === undefined) return undefined;
  const { lost, arrivedBytes, stalledBytes } = stalled;
  const reason = `${lost.length} responses of ${node} with ${stalledBytes} bytes or more were truncated or lost; all up to ${arrivedBytes} bytes arrived`;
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

/** Tests whether the node transfers long responses slowly. One slow transfer may be due to a pause, so it is confirmed with 2 more. */
function* judgeTransfer(
  ctx: CheckContext,
  node: string,
  exchanges: readonly Exchange[],
  byNode: ReadonlyMap<string, readonly Exchange[]>,
): Judging<Result | undefined> {
  const others = [...byNode].flatMap(([other, sent]) => (other === node ? [] : [sent]));
  if (slowTransferOf(exchanges, others) === undefined) return undefined;
  const confirmations = nodeExchanges(yield* observeAll(longRequestRepeats(ctx, node)));
  const slow = slowTransferOf([...exchanges, ...confirmations], others);
  if (slow === undefined || confirmations.length === 0) return undefined;
  const { bytes, ms, othersMs } = slow;
  const reason = `a response of ${bytes} bytes takes ${ms} ms to transfer from ${node}, and ${othersMs} ms from another node`;
  return fail('too-slow', reason, keysOf(confirmations), { ms, othersMs, arrivedBytes: bytes, onLongResponses: true, delay: 'by-size' });
}

function* judgeOutages(ctx: CheckContext, node: string, before: readonly Exchange[]): Judging<Result | undefined> {
  const found = outagesOf(yield* watchNode(ctx, node, before));
  if (found === undefined) return undefined;
  const { lost, of, outages, isBack } = found;
  const reason = `${node} was down ${outages === 1 ? 'once' : `${outages} times`} during the run, and served everything in between`;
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

function judgeWorkers(ctx: CheckContext, node: string, exchanges: readonly Exchange[], othersFail: boolean): Result | undefined {
  const disagreement = findWorkerDisagreement(ctx, exchanges, othersFail);
  if (disagreement === undefined) return undefined;
  const { differsIn, lost, of } = disagreement;
  const reason = `${node} responded to ${lost.length} of ${of} requests differently than to identical ones`;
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
export function* judgeSteady(ctx: CheckContext, node: string): Judging<Result> {
  yield* observeAll([...lookups(ctx, node), ...deliveryRequests(ctx, toNode(node))]);
  const roots = yield* together(connectionRequests(ctx, node).map((request) => attempt(bodyOf(ctx, request, 'root'))));
  const { observations, byNode, lengths, failing, all, troubled, well } = yield* runTraffic(ctx, undefined);
  const earlierTraffic = (nodeId: string): readonly Exchange[] => byNode.get(nodeId) ?? [];
  const exchanges = earlierTraffic(node);
  // A node that failed some requests may be late for its own reasons, so it is not used as a control.
  const controls = probedNodes(ctx.cluster)
    .flatMap(({ id }) => (id !== node && well.has(id) ? id : []))
    .slice(0, MAX_PAUSE_CONTROLS);
  const failedSeries = troubled.find(({ site: [{ kind, id }] }) => kind === 'node' && id === node);
  // Nodes that block on a provider delay every request, so even minutes of watching would show nothing about this node.
  const mayTimeReads = !severalNodesStoodStill(observations);
  function* judgeWholeNode(): Judging<Result | undefined> {
    return (
      (yield* judgeOutages(ctx, node, exchanges)) ??
      judgeOverload(node, exchanges) ??
      judgeWorkers(ctx, node, exchanges, failing.size > (failing.has(node) ? 1 : 0)) ??
      (yield* judgeDelivery(ctx, toNode(node))) ??
      (well.has(node) && mayTimeReads ? yield* judgePauses(ctx, node, controls, earlierTraffic) : undefined)
    );
  }
  function* judgeSingleRead(): Judging<Result | undefined> {
    if (failedSeries === undefined) return mayTimeReads ? yield* judgeLinks(ctx, node, controls, earlierTraffic) : undefined;
    yield* repeatFailed(ctx, toNode(node), failedSeries.samples, all);
    return undefined;
  }
  function* repeatClusterCalls(): Judging<undefined> {
    if (isFirstNode(ctx, node)) yield* repeatCalls(ctx, observations);
    return undefined;
  }
  const failure =
    (yield* judgeSizes(ctx, node, lengths, exchanges)) ??
    ((overloadRejectionsOf(exchanges)?.limit ?? 0) > 0 ? judgeOverload(node, exchanges) : undefined) ??
    (yield* judgeSpeed(ctx, node, exchanges, byNode)) ??
    (yield* judgeTransfer(ctx, node, exchanges, byNode)) ??
    (yield* together([judgeWholeNode(), judgeSingleRead(), repeatClusterCalls()])).find((one) => one !== undefined);
  if (failure !== undefined) return failure;
  const successfulRoot = roots.find((one) => one.kind === 'value');
  if (successfulRoot === undefined || exchanges.some(({ lost }) => lost !== undefined)) {
    const reason = `the failed requests to ${node} do not correlate with time, size or concurrency`;
    return notApplicable('inconclusive', reason, [], { because: 'no-pattern' });
  }
  return pass(`${node} responded alike to ${exchanges.length} requests`, successfulRoot.value.evidence, { of: exchanges.length });
}

export const steadyCompletions = (ctx: CheckContext, node: string): number =>
  isFirstNode(ctx, node) && ctx.cluster.routes.length > 0 ? maxRepeatedCalls(ctx) : 0;

/** Returns the maximum number of requests for one node. */
export const steadyRequests = (ctx: CheckContext, node: string): number =>
  steadyCompletions(ctx, node) +
  lookups(ctx, node).length +
  connectionRequests(ctx, node).length +
  DELIVERY_REQUESTS +
  LONG_RESPONSES +
  watchRequests(ctx, node).length +
  MAX_PAUSE_REQUESTS +
  maxRepeatedReads(ctx, MAX_PAUSE_CONTROLS) +
  SPEED_REQUESTS;
