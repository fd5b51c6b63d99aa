import type { Identity } from '../../cluster-file/cluster.js';
import { httpResponseOf } from '../../contracts/http-response.js';
import type { Observation } from '../../model/observation.js';
import type { Destination } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import { type Check, type CheckContext, defineCheck } from '../core/check.js';
import { noneDeclared } from '../core/declare.js';
import { end, type Judging, observe, observeAll } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { fail, pass, undeclared, unknown } from '../core/results.js';
import { toNode } from '../probes/http.js';
import type { RequestSizeKind } from './kind.js';
import { describeSizeResponse, inconclusiveSizeResult, TIMEOUT, unrelatedFailureOf, wasBodyRead } from './responses.js';
import { findSizeLimit, SEARCH_REQUESTS } from './size-limit.js';
import { SMALL_BODY_BYTES, sendersOf, sizedChat } from './sized-chat.js';

const CHECK = 'request-size';
const BALANCER: Destination = { kind: 'balancer' };
type Result = TestResult<RequestSizeKind>;

/** At most 1 global and 1 user identity are tried. */
const MAX_SENDERS = 2;
/** This many nodes are probed directly to see whether a limit is theirs or the balancer's. */
const MAX_NODES = 3;
/** The total sent to all nodes of a healthy cluster is capped, because other checks measure latency on the same network. */
const MAX_TOTAL_BYTES = 64 * 1024 * 1024;

/** Finds an identity whose small request the destination accepts. If there is none, it returns the last attempt. */
function* findAcceptedSender(
  ctx: CheckContext,
  to: Destination,
  senders: readonly Identity[],
  first: Identity,
): Judging<{ readonly identity: Identity; readonly small: Observation }> {
  let tried = { identity: first, small: yield* observe(sizedChat(ctx, to, first, SMALL_BODY_BYTES)) };
  for (const identity of senders) {
    if (wasBodyRead(tried.small)) break;
    tried = { identity, small: yield* observe(sizedChat(ctx, to, identity, SMALL_BODY_BYTES)) };
  }
  return tried;
}

const passResult = (large: Observation, bytes: number, declared: number): Result =>
  pass(`a request of ${bytes} bytes is accepted`, [large.question.key], { declared });

function* judgeBalancer(ctx: CheckContext, identity: Identity, declared: number, first: Observation): Judging<Result> {
  const { data, what, evidence } = yield* findSizeLimit(ctx, BALANCER, identity, declared, first);
  const nodes = probedNodes(ctx.cluster).slice(0, MAX_NODES);
  const direct = yield* observeAll(nodes.map(({ id }) => sizedChat(ctx, toNode(id), identity, declared)));
  const conclusive = direct.filter((one) => httpResponseOf(one) !== undefined && unrelatedFailureOf(one) === undefined);
  if (conclusive.length === 0)
    return unknown('inconclusive', `${what}; no node responded directly, so the limit may be the balancer's or the nodes'`, evidence, {
      ...data,
      because: 'no-node-answered',
    });
  if (!conclusive.some(wasBodyRead)) return fail('size-refused-by-nodes', `${what}; the nodes also reject it directly`, evidence, data);
  return fail('size-refused', `through the balancer ${what}; the nodes accept it directly`, evidence, data);
}

function* judgeNode(ctx: CheckContext, node: string, identity: Identity, declared: number, first: Observation): Judging<Result> {
  const { data, what, evidence } = yield* findSizeLimit(ctx, toNode(node), identity, declared, first);
  return fail('size-refused', `on ${node} ${what}`, evidence, data);
}

/** Returns the request size for each node: the declared size, or less if the total would be too large. */
const bytesForNode = ({ cluster }: CheckContext, declared: number): number =>
  Math.min(declared, Math.max(SMALL_BODY_BYTES, Math.floor(MAX_TOTAL_BYTES / probedNodes(cluster).length)));

/** Checks that a request of `entry.maxBodyBytes` is accepted. If it is not, the check finds the limit and which component sets it. */
export const requestSize: Check<RequestSizeKind> = defineCheck({
  id: CHECK,
  title: 'the balancer and every node accept requests of the declared size',
  layer: 'balancer',
  severity: 'error',
  version: 2,
  notApplicable({ cluster }) {
    if (cluster.entry === undefined) return noneDeclared('entry');
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: ({ cluster }) => [{ check: CHECK, entry: 'balancer' }, ...probedNodes(cluster).map(({ id }) => ({ check: CHECK, node: id }))],
  worstCase: ({ node }) => ({ requests: 2 * MAX_SENDERS + SEARCH_REQUESTS + (node === undefined ? MAX_NODES : 0), completions: 0 }),
  *judge({ node }, ctx) {
    const declared = ctx.cluster.entry?.maxBodyBytes;
    if (declared === undefined) return undeclared('maxBodyBytes', 'set entry.maxBodyBytes to test large requests');
    const senders = sendersOf(ctx);
    const [first] = senders;
    if (first === undefined) return undeclared('global', 'nodes read a request body only with a valid token');
    const to = node === undefined ? BALANCER : toNode(node);
    const bytes = node === undefined ? declared : bytesForNode(ctx, declared);
    const large = yield* observe(sizedChat(ctx, to, first, bytes));
    if (wasBodyRead(large)) return passResult(large, bytes, declared);
    // Each repetition would time out as well.
    if (unrelatedFailureOf(large) === TIMEOUT) end(inconclusiveSizeResult(TIMEOUT, bytes, [large.question.key]));
    const { identity, small } = yield* findAcceptedSender(ctx, to, senders, first);
    if (!wasBodyRead(small))
      return unknown('inconclusive', `a small request is not accepted either: ${describeSizeResponse(small)}`, [small.question.key], {
        because: 'no-node-answered',
      });
    const retry = yield* observe(sizedChat(ctx, to, identity, bytes));
    if (wasBodyRead(retry)) return passResult(retry, bytes, declared);
    return yield* node === undefined ? judgeBalancer(ctx, identity, bytes, retry) : judgeNode(ctx, node, identity, bytes, retry);
  },
});
