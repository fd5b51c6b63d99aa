import type { Identity } from '../../../cluster-file/cluster.js';
import { refusalText } from '../../../contracts/refusals.js';
import type { CheckContext } from '../../../engine/check.js';
import { type Judging, valueOrEarlyResult } from '../../../engine/judging.js';
import { asIdentity, getRequest, tokenProbe, toNode } from '../../../engine/probes/http.js';
import { responseUnlessRateLimited } from '../../../engine/response-unless-rate-limited.js';
import { jsonOf } from '../../../engine/responses.js';
import { fail, needMissing, pass, withData } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { IdentitiesKind } from './kind.js';

function* judgeGlobal(ctx: CheckContext, node: string, { id }: Identity): Judging<TestResult<IdentitiesKind>> {
  const request = tokenProbe(ctx, toNode(node), asIdentity(id));
  yield* jsonOf(ctx, request, ctx.contract.endpoints[ctx.contract.tokenProbe].schema);
  return pass(`${id} is accepted on the global path`, [request.key]);
}

function* judgeUser(ctx: CheckContext, node: string, { id, scope }: Identity, username: string): Judging<TestResult<IdentitiesKind>> {
  const { path, accepted } = ctx.contract.userProbe(username);
  const request = getRequest(ctx, { to: toNode(node), bearer: asIdentity(id), path });
  const { view, reading } = yield* responseUnlessRateLimited(request);
  const evidence = [request.key];
  const { status } = view;
  const { refusal } = reading;
  // A token with the scope `mcp` is valid only for the MCP endpoints, so the API must reject it.
  const isMcpOnly = scope === 'mcp';
  if (isMcpOnly && refusal === 'scope-lacks-api')
    return pass(`${id} has the scope mcp and the API rejects it, as expected`, evidence, { status, refusal });
  if (refusal !== undefined) return fail('refused', `${id} is rejected: ${refusalText(refusal)}`, evidence, { refusal, status });
  if (status !== accepted) return fail('unexpected-status', `${id} gets ${status}`, evidence, { status, expected: accepted });
  // The expected status may be a plain 400, which a proxy could send too, so the body must be the node's own JSON.
  if (ctx.contract.schemas['error-detail']?.safeParse(view.json).success === false)
    return fail('garbage', `${id} gets ${status}, but not from AISBF`, evidence, { status });
  if (isMcpOnly) return fail('let-in', `${id} has the scope mcp, but the API accepts it`, evidence, { status });
  return pass(`${id} is accepted on its user endpoint`, evidence, { status });
}

export function* judgeIdentity(ctx: CheckContext, node: string, identity: Identity): Judging<TestResult<IdentitiesKind>> {
  const { id, kind, username } = identity;
  if (kind === 'global') return withData<IdentitiesKind>(yield* valueOrEarlyResult(judgeGlobal(ctx, node, identity)), { kind });
  if (username === undefined) return needMissing('a username', `${id} has no username, so it has no path of its own`);
  return withData<IdentitiesKind>(yield* valueOrEarlyResult(judgeUser(ctx, node, identity, username)), { kind });
}
