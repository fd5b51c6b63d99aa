import { countBy } from 'es-toolkit';
import { requestsToReachAllNodes } from '../../../engine/balancer/balancer-roots.js';
import type { RootRequest } from '../../../engine/balancer/root-request.js';
import type { BalancedRequest, RootTraffic } from '../../../engine/balancer/root-traffic.js';
import type { CheckContext } from '../../../engine/check.js';
import { probedNodes } from '../../../engine/nodes.js';
import { fail, pass, unknown, withData } from '../../../engine/results.js';
import type { TestResult } from '../../../model/test-result.js';
import { MIN_SLOW_RESPONSES } from '../../../patterns/slowness.js';
import { compareWithNodes, failureRateOf } from './comparison.js';
import type { BalancerParityKind } from './kind.js';
import { noTrafficResult } from './no-traffic.js';
import { slowerThanEveryNode } from './slowness.js';

const outcomeName = ({ http, result }: BalancedRequest): string =>
  http === undefined ? (result?.data.class ?? 'no response') : String(http.status);

function failuresByNode(balanced: readonly BalancedRequest[]): BalancerParityKind['data']['byNode'] {
  const names = [...new Set(balanced.flatMap(({ served }) => served?.node ?? []))].toSorted();
  return Object.fromEntries(
    names.map((name) => {
      const requests = balanced.filter(({ served }) => served?.node === name);
      const { failed, of } = failureRateOf(requests);
      const isInferred = requests.some(({ served }) => served?.by === 'effect');
      return [name, isInferred ? { failed, of, by: 'effect' as const } : { failed, of }];
    }),
  );
}

/** Returns the name of the upstream for each response that did not come from a declared node. */
function unknownUpstreams({ balanced, maybeNodes }: RootTraffic): readonly string[] {
  const named = balanced.flatMap(({ http }) => {
    const { raw, node } = http?.servedBy ?? {};
    const isUnknown = raw !== undefined && node === undefined && !maybeNodes.has(raw);
    return isUnknown ? [raw] : [];
  });
  const successful = balanced.filter(({ http, result }) => http !== undefined && result === undefined);
  const foreign = successful.filter(({ http, isForeign }) => http?.servedBy === undefined && isForeign);
  // If no response matches a node, a mismatch is no sign of an unknown upstream.
  const isEveryResponseForeign = foreign.length === successful.length;
  return isEveryResponseForeign ? named : [...named, ...foreign.map(() => 'an upstream without a name')];
}

const spansOf = (sent: readonly RootRequest[]) =>
  sent.flatMap(({ fromMs, http }) => (http ? { fromMs, toMs: fromMs + http.headersMs } : []));

/** True if enough responses came from at least 2 nodes. A delay in all of these responses cannot be due to the connection to one node. */
const coversSeveralNodes = (balanced: readonly BalancedRequest[]): boolean =>
  balanced.length >= MIN_SLOW_RESPONSES && new Set(balanced.flatMap(({ served }) => served?.node ?? [])).size > 1;

export function judgeResponses(ctx: CheckContext, traffic: RootTraffic): TestResult<BalancerParityKind> {
  const { balanced } = traffic;
  if (balanced.length === 0) return noTrafficResult(traffic);
  const evidence = balanced.map(({ request }) => request.key);
  const { failed, of } = failureRateOf(balanced);
  const connectionFailure = balanced.find(({ http }) => http === undefined)?.result;
  if (connectionFailure !== undefined && balanced.every(({ http }) => http === undefined))
    return withData<BalancerParityKind>(connectionFailure, { failed, of });
  const { comparisonText, comparison } = compareWithNodes(ctx, traffic);
  const failedRequests = balanced.filter(({ result }) => result !== undefined);
  const statuses = countBy(failedRequests, outcomeName);
  const data = { failed, of, ...comparison, statuses, byNode: failuresByNode(balanced) };
  const upstreams = countBy(unknownUpstreams(traffic), (name) => name);
  const names = Object.keys(upstreams);
  if (names.length > 0) {
    const failures = failed === 0 ? '' : `; ${failed} of ${of} failed (${comparisonText})`;
    const reason = `the balancer sends requests to ${names.join(', ')}, which is not in the cluster file${failures}`;
    return fail('unknown-upstream', reason, evidence, { ...data, upstreams, respondAsNodes: !balanced.some(({ isForeign }) => isForeign) });
  }
  if (failed > 0)
    return fail('balancer-failed', `${failed} of ${of} requests through the balancer failed (${comparisonText})`, evidence, data);
  const hasEnoughRequests = of >= requestsToReachAllNodes(probedNodes(ctx.cluster).length);
  const slow = slowerThanEveryNode(spansOf(balanced), [...traffic.direct.values()].map(spansOf), evidence);
  if (slow !== undefined && (hasEnoughRequests || coversSeveralNodes(balanced))) return withData(slow, { ...data, failed: of });
  if (!hasEnoughRequests)
    return unknown('inconclusive', 'too few requests through the balancer for a result', evidence, {
      ...data,
      because: 'too-few-requests',
    });
  return pass(`all ${of} requests through the balancer got the expected response`, evidence, data);
}
