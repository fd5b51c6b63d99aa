import { omitUndefined } from '../../model/omit-undefined.js';
import type { Bearer } from '../../model/probe-request.js';
import type { Refusal } from '../../model/refusal.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import type { Judging } from '../core/judging.js';
import { answered } from '../core/responses.js';
import { fail, pass } from '../core/results.js';
import { asNobody, tokenProbe, toNode } from '../probes/http.js';
import type { IdentitiesKind } from './kind.js';

/** A caller that every node must reject, with the status (`expected`) and the kind of rejection (`wanted`) that it should get. */
export interface UnknownCaller {
  readonly bearer: Bearer;
  /** Describes the caller in messages. */
  readonly who: string;
  readonly expected: number;
  readonly wanted: Refusal;
}

export const withoutToken: UnknownCaller = {
  bearer: asNobody,
  who: 'a caller without a token',
  expected: 401,
  wanted: 'missing-authorization',
};

export const withWrongToken: UnknownCaller = {
  bearer: { kind: 'wrong' },
  who: 'a caller with a made-up token',
  expected: 403,
  wanted: 'unknown-token',
};

/** Tests whether a node rejects an unknown caller with AISBF's own error response. */
export function* judgeUnknown(
  ctx: CheckContext,
  node: string,
  { bearer, who, expected, wanted }: UnknownCaller,
): Judging<TestResult<IdentitiesKind>> {
  const request = tokenProbe(ctx, toNode(node), bearer);
  const { view, reading } = yield* answered(request);
  const evidence = [request.key];
  const { status } = view;
  const { schema } = ctx.contract.endpoints[ctx.contract.tokenProbe];
  // A page from a proxy in front of the node does not show whom the node accepts.
  if (status >= 200 && status < 300 && !schema.safeParse(view.json).success)
    return fail('garbage', `${node} returns ${status} to ${who}, with a body that is not from AISBF`, evidence, { status });
  if (status >= 200 && status < 300) return fail('let-in', `${node} accepts ${who}`, evidence, { status });
  const { refusal } = reading;
  if (refusal === wanted) return pass(`${node} rejects ${who}`, evidence, { status, refusal });
  if (status === expected && refusal === undefined)
    return fail('garbage', `${node} returns ${status} to ${who}, with an unexpected body`, evidence, { status });
  const data = { status, expected, ...omitUndefined({ refusal }) };
  return fail('unexpected-status', `${node} returns ${status} to ${who} instead of ${expected} ${wanted}`, evidence, data);
}
