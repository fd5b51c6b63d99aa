import { sumBy } from 'es-toolkit';
import { httpExchanges } from '../contracts/exchange.js';
import { httpResponseOf } from '../contracts/http-response.js';
import { balancerRootRequest, nodeRootRequest } from '../engine/balancer/balancer-roots.js';
import { emptyBalancerChats } from '../engine/balancer/closed-root.js';
import { fingerprintsOf, originOf } from '../engine/balancer/response-origin.js';
import { sendRootRequests } from '../engine/balancer/root-request.js';
import type { CheckContext } from '../engine/check.js';
import { afterAll, type Judging } from '../engine/judging.js';
import { probedNodes } from '../engine/nodes.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { TestCase } from '../model/test-case.js';
import type { PlannedCase } from './scheduler/collect-probes.js';
import { sendAll } from './scheduler/scheduler.js';
import type { Session } from './session.js';

/** The full sample of the balancer, and the new connections to each node that it is compared with. */
export const BALANCER_TESTS: readonly string[] = ['balancer-parity', 'node-health/connections'];

/** These requests go twice round the nodes and one undeclared upstream. */
const spotCheckSize = ({ cluster }: CheckContext): number => 2 * (probedNodes(cluster).length + 1);

/** Each node's root page is read, and the requests through the balancer may be followed by as many empty chats. */
export const maxSpotCheckRequests = (ctx: CheckContext): number =>
  ctx.cluster.entry === undefined ? 0 : probedNodes(ctx.cluster).length + 2 * spotCheckSize(ctx);

/** Whether a few requests through the balancer get a node's response. It accuses nobody: a doubt only calls for the full sample. */
function* passesSpotCheck(ctx: CheckContext): Judging<boolean> {
  const earlier = httpExchanges((yield* afterAll()).all()).filter(({ request }) => request.to.kind === 'balancer');
  const chats = earlier.filter(({ request }) => request.chat !== undefined);
  // Chats that sometimes get another server's response may have reached an upstream that is no node.
  if (chats.filter(({ reading }) => reading.meaning.code === 'completed').length >= spotCheckSize(ctx))
    return !chats.some(({ reading }) => reading.isFromGateway);
  const nodes = probedNodes(ctx.cluster).map(({ id }) => nodeRootRequest(ctx, id));
  const direct = yield* sendRootRequests(ctx, nodes);
  const prints = fingerprintsOf(new Map(direct.map(({ request, http }) => [request.key, http === undefined ? [] : [http]])));
  const roots = Array.from(
    { length: spotCheckSize(ctx) },
    (_, nth): HttpRequest => ({ ...balancerRootRequest(ctx, `spot-${nth}`), inTurn: true }),
  );
  const sent = yield* sendRootRequests(ctx, roots);
  const served = sent.filter(({ http, result }) => result === undefined && http !== undefined && !originOf(prints, http).isForeign);
  if (sent.some(({ result }) => result === undefined)) return served.length === sent.length;
  // The balancer may hide the root page on purpose.
  const emptyChats = yield* sendRootRequests(ctx, emptyBalancerChats(ctx, 'spot').slice(0, roots.length));
  return emptyChats.length > 0 && emptyChats.every(({ http, result }) => result === undefined && [400, 422].includes(http?.status ?? 0));
}

/**
 * Whether the balancer's header has named both a declared node and another upstream. A balancer that never names a declared node has its
 * own names for them. Only the full sample can tell an undeclared node from another name for a declared one.
 */
function hasNamedUnknownUpstream({ responses }: Session): boolean {
  const upstreams = [...responses.all()].flatMap((observation) => httpResponseOf(observation)?.servedBy ?? []);
  return upstreams.some(({ node }) => node === undefined) && upstreams.some(({ node }) => node !== undefined);
}

const isOfBalancer = ({ check, node }: TestCase): boolean => check === 'balancer-parity' && node === undefined;

/** A sample that the budget cuts short would make the run inconclusive, although another name for a node is no fault. */
function canAffordFullSample({ budget }: Session, leftOut: readonly PlannedCase[], ctx: CheckContext): boolean {
  // The test cases of `balancer-parity` share their requests, so only the balancer's own is counted.
  const sample = leftOut.filter(({ test }) => isOfBalancer(test) || BALANCER_TESTS.includes(`${test.check}/${test.part}`));
  const maxRequests = sumBy(sample, ({ check, test }) => check.worstCase(test, ctx).requests);
  return budget.spent.requests + maxRequests <= (budget.limit.requests ?? Number.POSITIVE_INFINITY);
}

/** Without this spot check, a quick run that only reads would pass with a dead balancer. */
export async function isBalancerFine(session: Session, leftOut: readonly PlannedCase[], ctx: CheckContext): Promise<boolean> {
  const sampling = leftOut.filter(({ test }) => isOfBalancer(test));
  let isFine = sampling.length === 0;
  await sendAll(session, sampling, function* () {
    isFine = (yield* passesSpotCheck(ctx)) && !(hasNamedUnknownUpstream(session) && canAffordFullSample(session, leftOut, ctx));
  });
  return isFine;
}
