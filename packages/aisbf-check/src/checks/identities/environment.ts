import type { Bearer } from '../../model/probe-request.js';
import type { TestResult } from '../../model/test-result.js';
import type { CheckContext } from '../core/check.js';
import { attempt, type Judging, together } from '../core/judging.js';
import { jsonOf } from '../core/responses.js';
import { fail, notApplicable, pass } from '../core/results.js';
import { tokenProbe, toNode } from '../probes/http.js';
import { judgeIdentity } from './accepted.js';
import type { IdentitiesKind } from './kind.js';

/** Returns the names of the neighbours (other environments) that declare a token, by which their nodes can be recognized. */
export const neighboursWithToken = ({ cluster }: CheckContext): readonly string[] =>
  cluster.neighbours.flatMap(({ name, probe }) => (probe === undefined ? [] : [name]));

/**
 * Tests whether a node belongs to this environment, which it does if it accepts any declared identity. Only a node that knows none of them
 * is sent the tokens of the neighbours, to find out where it belongs.
 */
export function* judgeEnvironment(ctx: CheckContext, node: string): Judging<TestResult<IdentitiesKind>> {
  const attempts = yield* together(ctx.cluster.identities.map((identity) => attempt(judgeIdentity(ctx, node, identity))));
  const results = attempts.map((one) => (one.kind === 'value' ? one.value : one.verdict));
  const known = results.find(({ status }) => status === 'pass');
  if (known !== undefined) return pass(`${node} knows identities of this environment`, known.evidence);
  const evidence = results.flatMap((result) => result.evidence);
  if (results.length === 0 || results.some(({ data }) => data['refusal'] !== 'unknown-token'))
    return notApplicable('inconclusive', `whether ${node} knows any user of this environment could not be evaluated`, evidence, {
      because: 'untold',
    });
  const environments = neighboursWithToken(ctx);
  const requests = environments.map((name) => tokenProbe(ctx, toNode(node), { kind: 'neighbour', name } satisfies Bearer));
  const schema = ctx.contract.endpoints[ctx.contract.tokenProbe].schema;
  const replies = yield* together(requests.map((request) => attempt(jsonOf(ctx, request, schema))));
  const acceptedIndex = replies.findIndex(({ kind }) => kind === 'value');
  const [environment, request] = [environments[acceptedIndex], requests[acceptedIndex]];
  if (environment === undefined || request === undefined)
    return notApplicable('inconclusive', `${node} knows no user of this environment or of a neighbour`, evidence, {
      because: 'unknown-environment',
    });
  const reason = `${node} rejects every declared identity and accepts the token of ${environment}`;
  return fail('of-neighbour', reason, [request.key, ...evidence], { environment });
}
