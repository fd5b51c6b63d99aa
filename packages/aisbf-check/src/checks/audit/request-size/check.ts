import type { Identity } from '../../../cluster-file/cluster.js';
import { httpResponseOf } from '../../../contracts/http-response.js';
import { type Check, type CheckContext, defineCheck } from '../../../engine/check.js';
import { costOfReads } from '../../../engine/cost-parts.js';
import { missingSettingReason } from '../../../engine/declare.js';
import { end, type Judging, observe, observeAll } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { toNode } from '../../../engine/probes/http.js';
import { fail, pass, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import type { Observation } from '../../../model/observation.js';
import type { Destination } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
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

/** Finds an identity whose small request the destination accepts, starting with `first`. If none is accepted, returns the last attempt. */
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

const passResult = (large: Observation, bytes: number, declaredBytes: number): Result =>
  pass(`a request of ${bytes} bytes is accepted`, [large.question.key], { declared: declaredBytes });

/** The request also goes to nodes directly, to see whether the limit is theirs. */
function* judgeBalancer(ctx: CheckContext, identity: Identity, bytes: number, firstRefusal: Observation): Judging<Result> {
  const { data, description, evidence } = yield* findSizeLimit(ctx, BALANCER, identity, bytes, firstRefusal);
  const nodes = probedNodes(ctx.cluster).slice(0, MAX_NODES);
  const direct = yield* observeAll(nodes.map(({ id }) => sizedChat(ctx, toNode(id), identity, bytes)));
  const conclusive = direct.filter(
    (observation) => httpResponseOf(observation) !== undefined && unrelatedFailureOf(observation) === undefined,
  );
  if (conclusive.length === 0)
    return unknown(
      'inconclusive',
      `${description}; no node responded directly, so the limit may be the balancer's or the nodes'`,
      evidence,
      {
        ...data,
        because: 'no-node-answered',
      },
    );
  if (!conclusive.some(wasBodyRead))
    return fail('size-refused-by-nodes', `${description}; the nodes also reject it directly`, evidence, data);
  return fail('size-refused', `through the balancer ${description}; the nodes accept it directly`, evidence, data);
}

function* judgeNode(ctx: CheckContext, node: string, identity: Identity, bytes: number, firstRefusal: Observation): Judging<Result> {
  const { data, description, evidence } = yield* findSizeLimit(ctx, toNode(node), identity, bytes, firstRefusal);
  return fail('size-refused', `on ${node} ${description}`, evidence, data);
}

/** Each node gets less than the declared size if the total would be too large. */
const bytesForNode = ({ cluster }: CheckContext, declaredBytes: number): number =>
  Math.min(declaredBytes, Math.max(SMALL_BODY_BYTES, Math.floor(MAX_TOTAL_BYTES / probedNodes(cluster).length)));

export const requestSize: Check<RequestSizeKind> = defineCheck({
  id: CHECK,
  title: 'the balancer and every node accept requests of the declared size',
  layer: 'balancer',
  severity: 'error',
  version: 2,
  stage: () => 'audit',
  usualCost: () => [costOfReads(1)],
  notApplicable({ cluster }) {
    if (cluster.entry === undefined) return missingSettingReason('entry');
    return probedNodes(cluster).length === 0 ? 'every node is drained' : undefined;
  },
  needs: () => [[]],
  cells: ({ cluster }) => [{ check: CHECK, entry: 'balancer' }, ...probedNodes(cluster).map(({ id }) => ({ check: CHECK, node: id }))],
  worstCase: ({ node }) => {
    const senderRequests = 2 * MAX_SENDERS; // Each sender may send a small and a large request.
    const directRequests = node === undefined ? MAX_NODES : 0;
    return { requests: senderRequests + SEARCH_REQUESTS + directRequests, completions: 0 };
  },
  *judge({ node }, ctx) {
    const declared = ctx.cluster.entry?.maxBodyBytes;
    if (declared === undefined) return skippedForMissingSetting('maxBodyBytes', 'set entry.maxBodyBytes to test large requests');
    const senders = sendersOf(ctx);
    const [firstSender] = senders;
    if (firstSender === undefined) return skippedForMissingSetting('global', 'nodes read a request body only with a valid token');
    const to = node === undefined ? BALANCER : toNode(node);
    const bytes = node === undefined ? declared : bytesForNode(ctx, declared);
    const large = yield* observe(sizedChat(ctx, to, firstSender, bytes));
    if (wasBodyRead(large)) return passResult(large, bytes, declared);
    // After a time-out the test case ends, because each repetition would time out as well.
    if (unrelatedFailureOf(large) === TIMEOUT) end(inconclusiveSizeResult(TIMEOUT, bytes, declared, [large.question.key]));
    // The token may be the cause instead of the size, so the large request is retried with a token that works for a small one.
    const { identity, small } = yield* findAcceptedSender(ctx, to, senders, firstSender);
    if (!wasBodyRead(small))
      return unknown('inconclusive', `a small request is not accepted either: ${describeSizeResponse(small)}`, [small.question.key], {
        because: 'no-node-answered',
      });
    const retry = yield* observe(sizedChat(ctx, to, identity, bytes));
    if (wasBodyRead(retry)) return passResult(retry, bytes, declared);
    if (node === undefined) return yield* judgeBalancer(ctx, identity, bytes, retry);
    return yield* judgeNode(ctx, node, identity, bytes, retry);
  },
});
