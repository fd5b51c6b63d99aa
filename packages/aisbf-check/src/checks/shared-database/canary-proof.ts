import { omitUndefined } from '../../model/omit-undefined.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging } from '../core/judging.js';
import { fail, pass, unknown } from '../core/results.js';
import { withoutResponse } from '../core/without-response.js';
import { canaryVanishedResult, insertAndTryCanaryRow, sqlCountOf } from '../scenarios/canary-row.js';
import { sendUnlessRateLimited } from '../scenarios/send-unless-rate-limited.js';
import { isDeactivated } from '../scenarios/token-owner.js';
import type { SharedDatabaseKind } from './kind.js';

/**
 * Judges whether a node knows a canary row: a token that this run has just inserted into the declared database. Returns undefined if the
 * permission or the test user for that is missing. In the data of a result, `rung: 'mutates'` records that this test decided.
 */
export function* proveByCanaryRow(ctx: CheckContext, node: string): Judging<TestResult<SharedDatabaseKind> | undefined> {
  const canary = yield* insertAndTryCanaryRow(ctx, undefined);
  // A `withheld` probe was never sent.
  if (canary === undefined || canary.observation.outcome.kind === 'withheld') return undefined;
  // The bracket is one compound probe: it inserts and counts the row (`before`), sends the token to each node (`stimuli`), and deletes the row.
  const { bracket, observation } = canary;
  const noResponse = withoutResponse(bracket, observation.outcome);
  if (noResponse !== undefined) return noResponse;
  if (observation.outcome.kind !== 'answered' || observation.outcome.answer.kind !== 'bracket') return undefined;
  const { before, problems, removed: deletedRows } = observation.outcome.answer;
  if (sqlCountOf(before[0]) !== 1) {
    const reason = `no canary row could be inserted into the declared database: ${problems.join('; ') || 'it was not there'}`;
    return unknown('query-failed', reason, [bracket.key], { rung: 'mutates', problems });
  }
  const probe = bracket.stimuli.find(({ to }) => to.kind === 'node' && to.id === node);
  if (probe === undefined) return undefined;
  const response = yield* attempt(sendUnlessRateLimited(probe));
  if (response.kind === 'ended') return response.verdict;
  const { http, reading } = response.value;
  const evidence = [probe.key, bracket.key];
  const { status } = http;
  const { refusal } = reading;
  // The node rejects a user token on a global path either way, but its message shows whether it found the row.
  if (refusal === 'user-token-on-global-path')
    return pass(`${node} knows the canary row in the declared database`, evidence, { rung: 'mutates' });
  if (refusal === 'unknown-token') {
    if (deletedRows === 0) return canaryVanishedResult(bracket.key);
    if (yield* isDeactivated(canary.identity)) return undefined;
    return fail('row-not-seen', `${node} does not know the canary row in the declared database`, evidence, { rung: 'mutates', status });
  }
  if (status >= 200 && status < 300)
    return unknown('inconclusive', `authentication is disabled on ${node}, so the probe proves nothing`, evidence, {
      because: 'authentication-off',
      status,
    });
  const data = { rung: 'mutates' as const, status, expected: 403, ...omitUndefined({ refusal }) };
  if (status === 403) return fail('garbage', `${node} rejects the canary token with an unexpected message`, evidence, data);
  return fail('unexpected-status', `${node} returns ${status} for the canary token`, evidence, data);
}
