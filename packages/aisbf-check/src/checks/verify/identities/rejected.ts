import type { CheckContext } from '../../../engine/check.js';
import type { Judging } from '../../../engine/judging.js';
import { asNobody, tokenProbe, toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { fail, pass } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { Bearer } from '../../../model/probe-request.js';
import type { Refusal } from '../../../model/refusal.js';
import type { TestResult } from '../../../model/test-result.js';
import type { IdentitiesKind } from './kind.js';

/** A caller that every node must reject. */
export interface UnknownCaller {
  readonly bearer: Bearer;
  /** Describes the caller in messages. */
  readonly description: string;
  readonly expectedStatus: number;
  readonly expectedRefusal: Refusal;
}

export const withoutToken: UnknownCaller = {
  bearer: asNobody,
  description: 'a caller without a token',
  expectedStatus: 401,
  expectedRefusal: 'missing-authorization',
};

export const withWrongToken: UnknownCaller = {
  bearer: { kind: 'wrong' },
  description: 'a caller with an invalid token',
  expectedStatus: 403,
  expectedRefusal: 'unknown-token',
};

export function* judgeUnknownCaller(
  ctx: CheckContext,
  node: string,
  { bearer, description, expectedStatus, expectedRefusal }: UnknownCaller,
): Judging<TestResult<IdentitiesKind>> {
  const request = tokenProbe(ctx, toNode(node), bearer);
  const { view, reading } = yield* answered(request);
  const evidence = [request.key];
  const { status } = view;
  const { schema } = ctx.contract.endpoints[ctx.contract.tokenProbe];
  const isSuccess = status >= 200 && status < 300;
  // A proxy in front of the node may send its own page. That page does not show whom the node accepts, and counts as `garbage`.
  if (isSuccess && !schema.safeParse(view.json).success)
    return fail('garbage', `${node} returns ${status} to ${description}, with a body that is not from AISBF`, evidence, { status });
  if (isSuccess) return fail('let-in', `${node} accepts ${description}`, evidence, { status });
  const { refusal } = reading;
  if (refusal === expectedRefusal) return pass(`${node} rejects ${description}`, evidence, { status, refusal });
  if (status === expectedStatus && refusal === undefined)
    return fail('garbage', `${node} returns ${status} to ${description}, with an unexpected body`, evidence, { status });
  const data = { status, expected: expectedStatus, ...omitUndefined({ refusal }) };
  return fail(
    'unexpected-status',
    `${node} returns ${status} to ${description} instead of ${expectedStatus} ${expectedRefusal}`,
    evidence,
    data,
  );
}
