import type { CheckContext } from '../../../engine/check.js';
import { AUTHENTICATION_OFF } from '../../../engine/choices.js';
import { type Judging, valueOrEarlyResult } from '../../../engine/judging.js';
import { fail, notApplicable } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { IdentitiesKind } from './kind.js';
import { judgeUnknownCaller, type UnknownCaller } from './rejected.js';

/**
 * Tests a node of a cluster that declares `authentication: false`. The usual test of an unknown caller is inverted: the node fails if it
 * rejects the caller. Accepting the caller (code `let-in`) proves nothing about tokens, so that is "not applicable" rather than a pass.
 */
export function* judgeOpenNode(ctx: CheckContext, node: string, caller: UnknownCaller): Judging<TestResult<IdentitiesKind>> {
  const result = yield* valueOrEarlyResult(judgeUnknownCaller(ctx, node, caller));
  const { code, status, reason, evidence, data } = result;
  if (code === 'let-in') return notApplicable('inconclusive', `${reason}: ${AUTHENTICATION_OFF}`, evidence);
  if (status === 'pass') return fail('token-required', `${reason}, but the cluster file says authentication: false`, evidence, data);
  return result;
}
