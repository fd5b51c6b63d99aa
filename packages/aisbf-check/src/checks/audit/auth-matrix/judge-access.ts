import { meetsAccess, showsAccessGranted } from '../../../contracts/access.js';
import type { ResponseView } from '../../../contracts/contract.js';
import { refusalText } from '../../../contracts/refusals.js';
import type { CheckContext } from '../../../engine/check.js';
import type { Reading } from '../../../engine/endpoint.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { fail, pass } from '../../../engine/results.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { TestResult } from '../../../model/test-result.js';
import { type Access, accessProbe } from './access.js';
import type { AuthMatrixKind } from './kind.js';

/** True for a node's generic 500 page. A bug in released versions returns it for every chat of a user who has an account tier. */
const isGenericServerError = (view: ResponseView): boolean => view.status === 500 && view.body.trim() === 'Internal Server Error';

/** Returns undefined unless the release has the bug with tiers. */
function* tierOf(ctx: CheckContext, { client }: Access): Judging<Reading<string> | undefined> {
  const usersQuery = ctx.contract.inventoryQueries.find(({ id }) => id === 'users');
  if (!ctx.contract.quirks.has('tier-fails') || usersQuery === undefined || ctx.cluster.mysql === undefined) return undefined;
  const request = sqlRequest({ title: `inventory ${usersQuery.id}`, sql: usersQuery.sql });
  const { outcome } = yield* observe(request);
  const rows = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.rows : [];
  const tier = rows.find((row) => row['username'] === client.identity?.username)?.['tier'];
  return typeof tier === 'string' ? { value: tier, evidence: [request.key] } : undefined;
}

const CALLER_NAMES = { nobody: 'a caller without a token', stranger: 'a caller with an invalid token' } as const;

const callerName = ({ client: { caller, identity } }: Access): string =>
  caller === 'nobody' || caller === 'stranger' ? CALLER_NAMES[caller] : (identity?.id ?? caller);

export function* judgeAccess(ctx: CheckContext, node: string, access: Access): Judging<TestResult<AuthMatrixKind>> {
  const { client, rule, endpoint } = access;
  const request = accessProbe(ctx, node, access);
  const { view, reading } = yield* responseUnlessRateLimited(request);
  const { status } = view;
  const evidence = [request.key];
  const { refusal } = reading;
  const refusalSuffix = refusal === undefined ? '' : ` ${refusalText(refusal)}`;
  const summary = `${node} responds to ${callerName(access)} with ${status}${refusalSuffix} at ${request.method} ${request.path}`;
  const kind = client.identity?.kind;
  const data = { endpoint, status, expected: rule.status, ...omitUndefined({ kind }) };
  if (meetsAccess(rule, view)) return pass(`${summary}, as the contract says`, evidence, { ...data, ...omitUndefined({ refusal }) });
  if (refusal !== undefined) {
    const expectedOutcome = rule.refusal ?? 'let in';
    const isTokenUnknown = refusal === 'unknown-token' && client.identity !== undefined;
    const actual = isTokenUnknown ? `${node} does not know ${callerName(access)}'s token (${status} ${refusalText(refusal)})` : summary;
    const expectedRefusalSuffix = rule.refusal === undefined ? '' : ` ${refusalText(rule.refusal)}`;
    const expected = `a healthy node responds with ${rule.status}${expectedRefusalSuffix}`;
    return fail('refused', `${actual}; ${expected}`, evidence, { ...data, refusal, wanted: expectedOutcome });
  }
  if (rule.refusal !== undefined && showsAccessGranted(endpoint, view))
    return fail('let-in', `${summary}: the node accepts a request that it should reject`, evidence, data);
  if (endpoint === 'own-chat' && isGenericServerError(view)) {
    const tier = yield* tierOf(ctx, access);
    if (tier === undefined) return fail('internal-error', `${summary}: the node fails before it looks at the request`, evidence, data);
    const reason = `${summary}: it has the tier ${tier.value}, on which ${ctx.contract.release} fails`;
    return fail('tier-blocked', reason, [...evidence, ...tier.evidence], { ...data, tier: tier.value });
  }
  if (status === rule.status || (status >= 200 && status < 300))
    return fail('garbage', `${summary} with an unexpected body`, evidence, data);
  return fail('unexpected-status', `${summary} instead of ${rule.status}`, evidence, data);
}
