import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging } from '../../../engine/judging.js';
import { stepResultsOf } from '../../../engine/outcomes.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import type { Answered } from '../../../engine/responses.js';
import { fail, pass, unknown } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import { isDeactivated } from '../identities/token-owner.js';
import { type Canary, canaryVanishedResult, insertAndTryCanaryRow, insertedRowCount, tokenRequestTo } from './canary-row.js';
import { authenticationOffResult, isAccepted } from './existing-token-proof.js';
import { type DatabaseResult, decidedBy } from './kind.js';
import { proveByLateRow } from './late-row.js';

/**
 * Decides whether a node uses the declared database, by whether it knows a canary row: a random token that the run has just inserted
 * there, and that no copy of the database can hold. Returns undefined if the run has no such row that a node could know.
 *
 * @param knowsExistingToken whether the node knows an older token of that database, or undefined if that could not be tested
 * @example `aisbf-1` responds to the new token with `403 "User tokens cannot access global endpoints."`. It found the row, and passes.
 * `aisbf-3` responds with `403 "Invalid authentication token"`, and does not learn of a new token within 5 s either: `row-not-seen`.
 */
export function* proveByCanaryRow(
  ctx: CheckContext,
  node: string,
  knowsExistingToken: boolean | undefined,
): Judging<DatabaseResult | undefined> {
  const immediateResult = yield* judgeCanaryProbe(ctx, node);
  if (immediateResult?.code !== 'row-not-seen') return immediateResult;
  // A node that misses an existing token too is on another database.
  if (knowsExistingToken === false) return immediateResult;
  // The node may read from a lagging replica. It passes if it learns of a second new token in time, and otherwise keeps its failure.
  const lateResult = yield* proveByLateRow(ctx, node);
  return lateResult ?? immediateResult;
}

/** Runs the probe that inserts the row, tries its token on every node and deletes the row. The node is judged only if the INSERT worked. */
function* judgeCanaryProbe(ctx: CheckContext, node: string): Judging<DatabaseResult | undefined> {
  const canary = yield* insertAndTryCanaryRow(ctx);
  if (canary === undefined) return undefined;
  const { probe, outcome } = canary;
  const wasNotSent = outcome.kind === 'withheld';
  if (wasNotSent) return undefined;
  const steps = stepResultsOf(outcome);
  // The probe as a whole failed, so its steps have no results.
  if (steps === undefined) return withoutResponse(probe, outcome);
  if (insertedRowCount(steps) !== 1) {
    const { problems } = steps;
    const reason = `no canary row could be inserted into the declared database: ${problems.join('; ') || 'it was not there'}`;
    return unknown('query-failed', reason, [probe.key], { ...decidedBy('canary-row'), problems });
  }
  return yield* judgeTokenResponse(node, canary);
}

/** The token went to a path that is closed to user tokens. A node rejects it either way, and its message shows whether it found the row. */
function* judgeTokenResponse(node: string, canary: Canary): Judging<DatabaseResult | undefined> {
  const request = tokenRequestTo(node, canary);
  if (request === undefined) return undefined;
  // The probe sent this request while the row existed. Nothing is sent here: this call returns the recorded response.
  const recorded = yield* attempt(responseUnlessRateLimited(request));
  if (recorded.kind === 'ended') return recorded.verdict;
  const response = recorded.value;
  const evidence = [request.key, canary.probe.key];
  const { refusal } = response.reading;
  if (refusal === 'user-token-on-global-path')
    return pass(`${node} sees the canary row in the declared database`, evidence, decidedBy('canary-row'));
  if (refusal === 'unknown-token') return yield* judgeUnknownToken(node, canary, response.http.status, evidence);
  return judgeUnexpectedResponse(node, response, evidence);
}

/** A node that does not know the token fails, unless the database itself gave it a reason to reject the token. */
function* judgeUnknownToken(
  node: string,
  canary: Canary,
  status: number,
  evidence: readonly string[],
): Judging<DatabaseResult | undefined> {
  // If the final DELETE removed no row, something else deleted it first, possibly before the node looked it up.
  const wasGoneBeforeCleanUp = stepResultsOf(canary.outcome)?.removed === 0;
  if (wasGoneBeforeCleanUp) return canaryVanishedResult(canary.probe.key);
  // Every node rejects the tokens of a deactivated user, so the row proves nothing.
  if (yield* isDeactivated(canary.owner)) return undefined;
  const reason = `${node} does not see the canary row in the declared database`;
  return fail('row-not-seen', reason, evidence, { ...decidedBy('canary-row'), status });
}

function judgeUnexpectedResponse(
  node: string,
  { http: { status }, reading: { refusal } }: Answered,
  evidence: readonly string[],
): DatabaseResult {
  // Only a node without authentication accepts a user token on this path.
  if (isAccepted(status)) return authenticationOffResult(node, status, evidence);
  const data = { ...decidedBy('canary-row'), status, expected: 403, ...omitUndefined({ refusal }) };
  // The code `garbage` stands for a malformed response: here the right status with a wrong body.
  if (status === 403) return fail('garbage', `${node} rejects the canary token with an unexpected message`, evidence, data);
  return fail('unexpected-status', `${node} returns ${status} for the canary token`, evidence, data);
}
