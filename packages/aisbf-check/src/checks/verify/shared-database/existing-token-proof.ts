import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Reading } from '../../../engine/endpoint.js';
import { attempt, end, type Judging, observeAll } from '../../../engine/judging.js';
import { userIdentities } from '../../../engine/nodes.js';
import { sqlCountOf } from '../../../engine/outcomes.js';
import { asIdentity, tokenProbe, toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, needMissing, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import { oncePerRun } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import type { ProbeResult } from '../../../model/test-result.js';
import { type DatabaseResult, decidedBy } from './kind.js';

export interface ExistingTokenProof {
  /** Whether the node knows the token. It is undefined if that could not be tested. */
  readonly isKnown: boolean | undefined;
  /** The node's failure, or why it could not be tested. It is undefined if the node knows the token. */
  readonly problem: DatabaseResult | undefined;
}

/**
 * Decides whether a node knows a user token that is active in the declared database. This proof only reads. It can fail a node but never
 * pass one, because a copy of the database would hold the same token.
 *
 * @example MySQL holds the token of `admin` as active, and `aisbf-2` responds to it with `403 "Invalid authentication token"`. The node
 * uses another database, such as an empty SQLite file: `token-unknown`.
 */
export function* proveByExistingToken(ctx: CheckContext, node: string): Judging<ExistingTokenProof> {
  // `attempt` catches an `end(result)` of the functions below, which stop in that way if they cannot test the node.
  const tested = yield* attempt(knowsActiveToken(ctx, node));
  if (tested.kind === 'ended') return { isKnown: undefined, problem: tested.verdict };
  const { value: isKnown, evidence } = tested.value;
  if (isKnown) return { isKnown, problem: undefined };
  const reason = `${node} does not recognise a token that is active in the declared database`;
  return { isKnown, problem: fail('token-unknown', reason, evidence, decidedBy('existing-token')) };
}

/** The token goes to a path that is closed to user tokens. A node rejects it either way, and its message shows whether it knows the token. */
function* knowsActiveToken(ctx: CheckContext, node: string): Judging<Reading<boolean>> {
  const { value: user, evidence: databaseEvidence } = yield* findUserWithActiveToken(ctx);
  const request = tokenProbe(ctx, toNode(node), asIdentity(user.id));
  const { http, reading } = yield* responseUnlessRateLimited(request);
  const evidence = [request.key, ...databaseEvidence];
  // The two messages are "User tokens cannot access global endpoints." and "Invalid authentication token".
  if (reading.refusal === 'user-token-on-global-path') return { value: true, evidence };
  if (reading.refusal === 'unknown-token') return { value: false, evidence };
  return end(judgeUnexpectedResponse(node, http.status, evidence));
}

function judgeUnexpectedResponse(node: string, status: number, evidence: readonly string[]): ProbeResult {
  if (isAccepted(status)) return authenticationOffResult(node, status, evidence);
  // The code `garbage` stands for a malformed response: here a rejection with neither of the two messages.
  const isRejection = status === 403 || status === 401;
  const code = isRejection ? 'garbage' : 'unexpected-status';
  return fail(code, `${node} returns ${status} to a user token`, evidence, { ...decidedBy('existing-token'), status, expected: 403 });
}

export const isAccepted = (status: number): boolean => status >= 200 && status < 300;

/** A node that accepts a user token on a closed path looks up no token at all, so it does not show which database it uses. */
export function authenticationOffResult(node: string, status: number, evidence: readonly string[]): ProbeResult {
  const reason = `authentication is disabled on ${node}, so the probe proves nothing`;
  return unknown('inconclusive', reason, evidence, { because: 'authentication-off', status });
}

/** Returns the first user of the cluster file whose token is active in MySQL. Ends the test case if there is none, or MySQL cannot be read. */
const findUserWithActiveToken = oncePerRun(function* (ctx): Judging<Reading<Identity>> {
  const users = userIdentities(ctx.cluster);
  if (users.length === 0)
    end(skippedForMissingSetting('user', 'no user identity is declared, and only user tokens are stored in the database'));
  const lookups = yield* observeAll(users.map((user) => activeTokenRequest(ctx, user)));
  for (const [index, { question: query, outcome }] of lookups.entries()) {
    const failure = withoutResponse(query, outcome);
    // An outage or a denied account ends the search. After any other failure, this user counts as not active, and the next is tried.
    const isDatabaseUnavailable = failure?.code === 'store-unreachable' || failure?.code === 'store-access';
    if (isDatabaseUnavailable) end(failure);
    const user = users[index];
    const isActive = (sqlCountOf(outcome) ?? 0) > 0;
    if (user !== undefined && isActive) return { value: user, evidence: [query.key] };
  }
  return end(needMissing('a user identity that the database holds', 'no declared user token is an active row of the declared database'));
});

/** Builds the query that counts 1 if the token is active. Its user must be active too, in releases that can deactivate a user. */
export function activeTokenRequest(ctx: CheckContext, identity: Identity): SqlRequest {
  const usersHaveActiveColumn = ctx.contract.requiredColumns['users']?.includes('is_active') ?? false;
  const condition = `t.token = ? AND t.is_active = 1${usersHaveActiveColumn ? ' AND u.is_active = 1' : ''}`;
  return sqlRequest({
    title: `whether the database holds the token of ${identity.id} as active`,
    sql: `SELECT COUNT(*) AS n FROM user_api_tokens t JOIN users u ON u.id = t.user_id WHERE ${condition}`,
    // The runner fills in the token, so that it never enters the record.
    params: [{ tokenOf: identity.id }],
    factors: { identity: identity.id },
  });
}
