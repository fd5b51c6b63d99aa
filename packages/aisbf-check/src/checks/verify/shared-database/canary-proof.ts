import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging } from '../../../engine/judging.js';
import { sendUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import { isDeactivated } from '../identities/token-owner.js';
import { canaryVanishedResult, insertAndTryCanaryRow, sqlCountOf } from './canary-row.js';
import type { SharedDatabaseKind } from './kind.js';

const CANARY_TEST = 'mutates' as const;

/** Returns undefined if the run lacks the permission or the test user to insert the row. */
export function* proveByCanaryRow(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind> | undefined> {
  const canary = yield* insertAndTryCanaryRow(ctx, undefined);
  if (canary === undefined || canary.observation.outcome.kind === 'withheld') return undefined;
  const { bracket, observation } = canary;
  const noResponse = withoutResponse(bracket, observation.outcome);
  if (noResponse !== undefined) return noResponse;
  if (observation.outcome.kind !== 'answered' || observation.outcome.answer.kind !== 'bracket') return undefined;
  const { before, problems, removed } = observation.outcome.answer;
  if (sqlCountOf(before[0]) !== 1) {
    const reason = `no canary row could be inserted into the declared database: ${problems.join('; ') || 'it was not there'}`;
    return unknown('query-failed', reason, [bracket.key], { rung: CANARY_TEST, problems });
  }
  const probe = bracket.stimuli.find(({ to }) => to.kind === 'node' && to.id === node);
  if (probe === undefined) return undefined;
  const response = yield* attempt(sendUnlessRateLimited(probe));
  if (response.kind === 'ended') return response.verdict;
  const { http, reading } = response.value;
  const evidence = [probe.key, bracket.key];
  const { status } = http;
  const { refusal } = reading;
  // The probe uses a path that is closed to user tokens. The node's rejection shows whether it found the row.
  if (refusal === 'user-token-on-global-path')
    return pass(`${node} knows the canary row in the declared database`, evidence, { rung: CANARY_TEST });
  if (refusal === 'unknown-token') {
    if (removed === 0) return canaryVanishedResult(bracket.key);
    if (yield* isDeactivated(canary.identity)) return undefined;
    return fail('row-not-seen', `${node} does not know the canary row in the declared database`, evidence, { rung: CANARY_TEST, status });
  }
  if (status >= 200 && status < 300)
    return unknown('inconclusive', `authentication is disabled on ${node}, so the probe proves nothing`, evidence, {
      because: 'authentication-off',
      status,
    });
  const data = { rung: CANARY_TEST, status, expected: 403, ...omitUndefined({ refusal }) };
  if (status === 403) return fail('garbage', `${node} rejects the canary token with an unexpected message`, evidence, data);
  return fail('unexpected-status', `${node} returns ${status} for the canary token`, evidence, data);
}
