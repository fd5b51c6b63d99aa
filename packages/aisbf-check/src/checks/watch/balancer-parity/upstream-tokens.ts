import { exchangeOf } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { globalIdentities, userIdentities } from '../../../engine/nodes.js';
import { asIdentity, emptyChatRequest } from '../../../engine/probes/http.js';
import type { TestResult } from '../../../model/test-result.js';
import { DELIVERY_REQUESTS } from '../delivery.js';
import { MAX_CLIENT_REQUESTS, reachedNode } from './client-headers.js';
import type { BalancerParityKind } from './kind.js';

type Result = TestResult<BalancerParityKind>;

/** The budget holds these requests already, and a run that has found an undeclared upstream does not send them. */
const MAX_REQUESTS = MAX_CLIENT_REQUESTS + DELIVERY_REQUESTS;

/**
 * A node of another environment may list the same routes as ours. Only a token tells it from a new node, so empty chats go through the
 * balancer until both an undeclared upstream and a declared node have responded.
 */
export function* withTokenOfUpstream(ctx: CheckContext, result: Result): Judging<Result> {
  const [caller] = [...userIdentities(ctx.cluster), ...globalIdentities(ctx.cluster)];
  if (caller === undefined || result.code !== 'unknown-upstream' || result.data.respondAsNodes !== true) return result;
  const chat = emptyChatRequest({ kind: 'balancer' }, asIdentity(caller.id), ctx.contract.chatPath(caller.username));
  let isAcceptedByNode = false;
  let rejectedKey: string | undefined;
  for (let nth = 1; nth <= MAX_REQUESTS; nth += 1) {
    const request = { ...chat, key: `${chat.key} upstream ${nth}`, isOptional: true, fresh: true } as const;
    const exchange = exchangeOf(request, yield* observe(request));
    const upstream = exchange.http?.servedBy;
    if (upstream === undefined) break;
    if (upstream.node !== undefined) isAcceptedByNode ||= reachedNode(exchange);
    else if (exchange.reading.refusal === 'unknown-token') rejectedKey = request.key;
    else if (Object.keys(result.data.upstreams ?? {}).length === 1) break;
    if (isAcceptedByNode && rejectedKey !== undefined)
      return {
        ...result,
        reason: `${result.reason}, and does not know the token of ${caller.id}`,
        evidence: [rejectedKey, ...result.evidence],
        data: { ...result.data, respondAsNodes: false, rejectedIdentity: caller.id },
      };
  }
  return result;
}
