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
import { asIdentity, getRequest, longResponse, toNode } from '../probes/http.js';
import { DELIVERY_REQUESTS, deliveryRequests, judgeDelivery, PADDING_BYTES } from '../scenarios/delivery.js';
import { bodyOf } from '../scenarios/endpoint.js';
import { connectionRequests } from '../scenarios/new-connections.js';
import { mostCalls, repeatCalls } from '../scenarios/repeated-calls.js';
import { mostRepeats, repeatFailed } from '../scenarios/repeated-reads.js';
import { refusalsOf } from './at-once.js';
import { judgePauses, MAX_AGAIN, MAX_OTHERS } from './judge-pauses.js';
import type { NodeHealthKind } from './kind.js';
import { judgeLinks } from './links.js';
import { outagesOf } from './outages.js';
import { lengthsOf, stalledOf, withLeast } from './sizes.js';
import { judgeSpeed, SPEED_REQUESTS } from './speed.js';
import { nodeExchanges, trafficOf } from './traffic.js';
import { slowTransferOf } from './transfer.js';
import { watched, watches } from './watch.js';
import { dividedOver, hasErrors } from './workers.js';

/** Of so many new connections one in eight that ends elsewhere is missed in one run of five. */
export const WORKER_CONNECTIONS = 12;
const LONG_RESPONSES = 2;

type Result = TestResult<NodeHealthKind>;

/** A user's token, looked up on connections of their own: each may end with another worker. Each gets a 400, which guards count. */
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

/** Undefined where nobody is declared who may chat. */
function longRequest(ctx: CheckContext, node: string, nth?: number): HttpRequest | undefined {
  const [who] = [...globalIdentities(ctx.cluster), ...userIdentities(ctx.cluster)];
  if (who === undefined) return undefined;
  return longResponse(toNode(node), asIdentity(who.id), ctx.contract.chatPath(who.username), PADDING_BYTES, nth);
}

const repeats = (ctx: CheckContext, node: string): readonly HttpRequest[] =>
  Array.from({ length: LONG_RESPONSES }, (_, index) => longRequest(ctx, node, index + 1)).flatMap((request) => request ?? []);

/** What all checks sent, once they are done. */
const traffic = shared(
  () => '',
  function* (ctx, _: undefined) {
    const observations = [...(yield* afterAll()).all()];
    const byNode = trafficOf(observations);
    const failing = new Set([...byNode].flatMap(([node, own]) => (hasErrors(own) ? [node] : [])));
    const all = [...byNode.values()].flat();
    const direct = observations.filter(({ question }) => question.factors.entry === 'direct');
    const series = all.some(({ http }) => (http?.status ?? 500) >= 500) ? seriesOf(direct, ctx.cluster) : [];
    const troubled = series.filter(({ site, samples }) => site[1]?.kind !== 'provider' && samples.some(({ failed }) => failed));
    const well = [...byNode].flatMap(([node, own]) => (!failing.has(node) && own.every(({ http }) => http !== undefined) ? node : []));
    return { observations, byNode, lengths: lengthsOf(byNode.values()), failing, all, troubled, well: new Set(well) };
  },
);

const keysOf = (sent: readonly Exchange[]): readonly string[] => sent.map(({ request }) => request.key);

function* judgeSizes(
  ctx: CheckContext,
  node: string,
  known: ReadonlyMap<string, number>,
  own: readonly Exchange[],
): Judging<Result | undefined> {
  const long = longRequest(ctx, node);
  const lengths = long === undefined ? known : withLeast(known, long, 2 * PADDING_BYTES);
  const isLikely = stalledOf(own, lengths, 1) !== undefined && stalledOf(own, lengths) === undefined;
  const stalled = stalledOf(isLikely ? [...own, ...nodeExchanges(yield* observeAll(repeats(ctx, node)))] : own, lengths);
  if (stalled === undefined) return undefined;
  const { lost, arrivedBytes, stalledBytes } = stalled;
  const reason = `${lost.length} responses of ${node} with ${stalledBytes} bytes or more were truncated or lost; all up to ${arrivedBytes} bytes did`;
  const [first] = lost;
  return fail('no-answer', reason, keysOf(lost), {
    class: first?.lost ?? '',
    pattern: 'size',
    arrivedBytes,
    stalledBytes,
    lost: lost.length,
    of: own.length,
  });
}

/** One long response may meet a pause, three do not. */
function* judgeTransfer(
  ctx: CheckContext,
  node: string,
  own: readonly Exchange[],
  byNode: ReadonlyMap<string, readonly Exchange[]>,
): Judging<Result | undefined> {
  const others = [...byNode].flatMap(([other, sent]) => (other === node ? [] : [sent]));
  if (slowTransferOf(own, others) === undefined) return undefined;
  const again = nodeExchanges(yield* observeAll(repeats(ctx, node)));
  const slow = slowTransferOf([...own, ...again], others);
  if (slow === undefined || again.length === 0) return undefined;
  const { bytes, ms, othersMs } = slow;
  const reason = `a response of ${bytes} bytes from ${node} is ${ms} ms under way, from another node ${othersMs} ms`;
  return fail('too-slow', reason, keysOf(again), { ms, othersMs, arrivedBytes: bytes, onLongResponses: true, delay: 'by-size' });
}

function* judgeOutages(ctx: CheckContext, node: string, before: readonly Exchange[]): Judging<Result | undefined> {
  const found = outagesOf(yield* watched(ctx, node, before));
  if (found === undefined) return undefined;
  const { lost, of, outages, isBack } = found;
  const reason = `${node} was gone ${outages === 1 ? 'once' : `${outages} times`} during the run, and served everything in between`;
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

function judgeAtOnce(node: string, own: readonly Exchange[]): Result | undefined {
  const refusals = refusalsOf(own);
  if (refusals === undefined) return undefined;
  const { lost, of, limit } = refusals;
  const when = limit === 0 ? '' : ` while ${limit} others or more were under way, and none with fewer`;
  const data = { status: 503, pattern: 'at-once', limit, lost: lost.length, of } as const;
  return fail('unexpected-status', `${node} returned 503 to ${lost.length} of ${of} requests${when}`, keysOf(lost), data);
}

function judgeWorkers(ctx: CheckContext, node: string, own: readonly Exchange[], othersFail: boolean): Result | undefined {
  const divided = dividedOver(ctx, own, othersFail);
  if (divided === undefined) return undefined;
  const { differsIn, lost, of } = divided;
  const reason = `${node} responded to ${lost.length} of ${of} requests differently than to identical ones`;
  const data = { pattern: 'workers', differsIn, lost: lost.length, of } as const;
  if (differsIn === 'errors') return fail('unexpected-status', reason, keysOf(lost), { ...data, status: lost[0]?.http?.status ?? 500 });
  return fail('refused', reason, keysOf(lost), { ...data, refusal: 'unknown-token' });
}

/** What is repeated for the whole cluster belongs to the test case of its first node. */
const isFirst = ({ cluster }: CheckContext, node: string): boolean => probedNodes(cluster)[0]?.id === node;

/**
 * Whether a node treats equal requests alike, whenever they come, however long the response is, however many there are at once and whoever at
 * its address takes them: judged over all that every check sent there.
 */
export function* judgeSteady(ctx: CheckContext, node: string): Judging<Result> {
  yield* observeAll([...lookups(ctx, node), ...deliveryRequests(ctx, toNode(node))]);
  const roots = yield* together(connectionRequests(ctx, node).map((request) => attempt(bodyOf(ctx, request, 'root'))));
  const { observations, byNode, lengths, failing, all, troubled, well } = yield* traffic(ctx, undefined);
  const before = (one: string): readonly Exchange[] => byNode.get(one) ?? [];
  const own = before(node);
  // A node that does not respond to everything is late for a reason of its own.
  const controls = probedNodes(ctx.cluster)
    .flatMap(({ id }) => (id !== node && well.has(id) ? id : []))
    .slice(0, MAX_OTHERS);
  const trouble = troubled.find(({ site: [{ kind, id }] }) => kind === 'node' && id === node);
  // Nodes that stand still for a provider delay every request, so minutes of watching would show nothing about this node.
  const mayTimeReads = !severalNodesStoodStill(observations);
  function* asWhole(): Judging<Result | undefined> {
    return (
      (yield* judgeOutages(ctx, node, own)) ??
      judgeAtOnce(node, own) ??
      judgeWorkers(ctx, node, own, failing.size > (failing.has(node) ? 1 : 0)) ??
      (yield* judgeDelivery(ctx, toNode(node))) ??
      (well.has(node) && mayTimeReads ? yield* judgePauses(ctx, node, controls, before) : undefined)
    );
  }
  function* byOneRead(): Judging<Result | undefined> {
    if (trouble === undefined) return mayTimeReads ? yield* judgeLinks(ctx, node, controls, before) : undefined;
    yield* repeatFailed(ctx, toNode(node), trouble.samples, all);
    return undefined;
  }
  function* withControls(): Judging<undefined> {
    if (isFirst(ctx, node)) yield* repeatCalls(ctx, observations);
    return undefined;
  }
  const found =
    (yield* judgeSizes(ctx, node, lengths, own)) ??
    ((refusalsOf(own)?.limit ?? 0) > 0 ? judgeAtOnce(node, own) : undefined) ??
    (yield* judgeSpeed(ctx, node, own, byNode)) ??
    (yield* judgeTransfer(ctx, node, own, byNode)) ??
    (yield* together([asWhole(), byOneRead(), withControls()])).find((one) => one !== undefined);
  if (found !== undefined) return found;
  const good = roots.find((one) => one.kind === 'value');
  if (good === undefined || own.some(({ lost }) => lost !== undefined)) {
    const reason = `what ${node} did not respond to has no pattern of time, size or number`;
    return notApplicable('inconclusive', reason, [], { because: 'no-pattern' });
  }
  return pass(`${node} responded alike to ${own.length} requests`, good.value.evidence, { of: own.length });
}

export const steadyCompletions = (ctx: CheckContext, node: string): number =>
  isFirst(ctx, node) && ctx.cluster.routes.length > 0 ? mostCalls(ctx) : 0;

/** The most requests that are sent for one node. */
export const steadyRequests = (ctx: CheckContext, node: string): number =>
  steadyCompletions(ctx, node) +
  lookups(ctx, node).length +
  connectionRequests(ctx, node).length +
  DELIVERY_REQUESTS +
  LONG_RESPONSES +
  watches(ctx, node).length +
  MAX_AGAIN +
  mostRepeats(ctx, MAX_OTHERS) +
  SPEED_REQUESTS;
