import { isForwarded } from '../../../cluster-file/proxy-for.js';
import { connectionRequests } from '../../../engine/balancer/new-connections.js';
import type { CheckContext } from '../../../engine/check.js';
import { fetchJsonBody } from '../../../engine/endpoint.js';
import { attempt, type Judging, together } from '../../../engine/judging.js';
import { fail, notApplicable, pass, worst } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import type { NodeHealthKind } from '../../verify/node-health/kind.js';

export function* judgeConnections(ctx: CheckContext, node: string): Judging<TestResult<NodeHealthKind>> {
  const requests = connectionRequests(ctx, node);
  const attempts = yield* together(requests.map((request) => attempt(fetchJsonBody(ctx, request, 'root'))));
  const failures = attempts.filter((tried) => tried.kind === 'ended').map(({ verdict: result }) => result);
  const lost = failures.filter(({ code }) => code === 'no-answer');
  const [firstLost] = lost;
  if (firstLost !== undefined) {
    const reason = `${lost.length} of ${requests.length} new connections to ${node} were lost`;
    const evidence = lost.flatMap((result) => result.evidence);
    return fail('no-answer', reason, evidence, { ...firstLost.data, lost: lost.length, of: requests.length });
  }
  const failure = worst(failures);
  if (failure !== undefined) return failure;
  const evidence = requests.map(({ key }) => key);
  const declaredNode = ctx.cluster.nodes.find(({ id }) => id === node);
  if (declaredNode !== undefined && isForwarded(declaredNode.url, declaredNode.host, ctx.cluster.proxy)) {
    const reason = `the proxy manages the connections to ${node}, so new connections cannot be tested`;
    return notApplicable('inconclusive', reason, evidence, { because: 'forwarded' });
  }
  return pass(`${node} serves ${requests.length} of ${requests.length} new connections`, evidence);
}
