import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { tokenProbe, toNode } from '../../../engine/probes/http.js';
import { jsonOf } from '../../../engine/responses.js';
import { fail, notApplicable, pass } from '../../../engine/results.js';
import type { Bearer } from '../../../model/probe-request.js';
import type { TestResult } from '../../../model/test-result.js';
import { judgeIdentity } from './accepted.js';
import type { IdentitiesKind } from './kind.js';

export const neighboursWithToken = ({ cluster }: CheckContext): readonly string[] =>
  cluster.neighbours.filter(({ probe }) => probe !== undefined).map(({ name }) => name);

/**
 * Tests whether a node belongs to this environment. It does if it accepts any declared identity.
 * If it knows none of the identities, it is sent the tokens of the neighbours, to find out where it belongs.
 */
export function* judgeEnvironment(ctx: CheckContext, node: string): Judging<TestResult<IdentitiesKind>> {
  const attempts = yield* together(ctx.cluster.identities.map((identity) => attempt(judgeIdentity(ctx, node, identity))));
  const results = attempts.map((tried) => (tried.kind === 'value' ? tried.value : tried.verdict));
  const accepted = results.find(({ status }) => status === 'pass');
  if (accepted !== undefined) return pass(`${node} knows identities of this environment`, accepted.evidence);
  const evidence = results.flatMap((result) => result.evidence);
  const areAllTokensUnknown = results.length > 0 && results.every(({ data }) => data['refusal'] === 'unknown-token');
  if (!areAllTokensUnknown)
    return notApplicable('inconclusive', `whether ${node} knows any user of this environment could not be evaluated`, evidence, {
      because: 'untold', // The responses do not show whether the node knows the tokens.
    });
  const environments = neighboursWithToken(ctx);
  const requests = environments.map((name) => tokenProbe(ctx, toNode(node), { kind: 'neighbour', name } satisfies Bearer));
  const schema = ctx.contract.endpoints[ctx.contract.tokenProbe].schema;
  const replies = yield* together(requests.map((request) => attempt(jsonOf(ctx, request, schema))));
  const acceptedIndex = replies.findIndex(({ kind }) => kind === 'value');
  const environment = environments[acceptedIndex];
  const request = requests[acceptedIndex];
  if (environment === undefined || request === undefined)
    return notApplicable('inconclusive', `${node} knows no user of this environment or of a neighbour`, evidence, {
      because: 'unknown-environment',
    });
  const reason = `${node} rejects every declared identity and accepts the token of ${environment}`;
  return fail('of-neighbour', reason, [request.key, ...evidence], { environment });
}
