import type { Identity } from '../../../cluster-file/cluster.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Reading } from '../../../engine/endpoint.js';
import { end, type Judging, observeAll } from '../../../engine/judging.js';
import { userIdentities } from '../../../engine/nodes.js';
import { asIdentity, tokenProbe, toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { sendUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, needMissing, skippedForMissingSetting, unknown } from '../../../engine/results.js';
import { sharedAcrossCases } from '../../../engine/shared.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import { sqlCountOf } from './canary-row.js';

export function activeTokenRequest(ctx: CheckContext, identity: Identity): SqlRequest {
  const usersHaveActiveColumn = ctx.contract.requiredColumns['users']?.includes('is_active') ?? false;
  const condition = `t.token = ? AND t.is_active = 1${usersHaveActiveColumn ? ' AND u.is_active = 1' : ''}`;
  return sqlRequest({
    title: `whether the database holds the token of ${identity.id} as active`,
    sql: `SELECT COUNT(*) AS n FROM user_api_tokens t JOIN users u ON u.id = t.user_id WHERE ${condition}`,
    params: [{ tokenOf: identity.id }],
    factors: { identity: identity.id },
  });
}

const activeIdentity = sharedAcrossCases(
  () => '',
  function* (ctx, _: undefined): Judging<Reading<Identity>> {
    const users = userIdentities(ctx.cluster);
    if (users.length === 0)
      end(skippedForMissingSetting('user', 'no user identity is declared, and only user tokens are stored in the database'));
    const observations = yield* observeAll(users.map((identity) => activeTokenRequest(ctx, identity)));
    for (const [index, { question, outcome }] of observations.entries()) {
      const result = withoutResponse(question, outcome);
      if (result?.code === 'store-unreachable' || result?.code === 'store-access') end(result);
      const user = users[index];
      const isActive = (sqlCountOf(outcome) ?? 0) > 0;
      if (user !== undefined && isActive) return { value: user, evidence: [question.key] };
    }
    return end(needMissing('a user identity that the database holds', 'no declared user token is an active row of the declared database'));
  },
);

/**
 * Whether the node knows a token that is active in the declared database. `false` shows that the node uses another database.
 * `true` is no proof of the opposite, because a copy of the database would hold the same token.
 */
export function* knowsActiveToken(ctx: CheckContext, node: string): Judging<Reading<boolean>> {
  const active = yield* activeIdentity(ctx, undefined);
  const request = tokenProbe(ctx, toNode(node), asIdentity(active.value.id));
  const { http, reading } = yield* sendUnlessRateLimited(request);
  const { refusal } = reading;
  const { status } = http;
  const evidence = [request.key, ...active.evidence];
  // The request goes to a path that user tokens may not use. The node refuses either way, but its message shows whether it knows the token.
  if (refusal === 'user-token-on-global-path') return { value: true, evidence };
  if (refusal === 'unknown-token') return { value: false, evidence };
  if (status >= 200 && status < 300)
    end(
      unknown('inconclusive', `authentication is disabled on ${node}, so the probe proves nothing`, evidence, {
        because: 'authentication-off',
        status,
      }),
    );
  const code = status === 403 || status === 401 ? 'garbage' : 'unexpected-status';
  return end(fail(code, `${node} returns ${status} to a user token`, evidence, { rung: 'read', status, expected: 403 }));
}
