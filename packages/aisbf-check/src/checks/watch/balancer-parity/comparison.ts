import { balancerRootRequests } from '../../../engine/balancer/balancer-roots.js';
import { isEvidenceOfTarget, type RootRequest } from '../../../engine/balancer/root-request.js';
import type { RootTraffic } from '../../../engine/balancer/root-traffic.js';
import type { CheckContext } from '../../../engine/check.js';
import { periodOf } from '../../../patterns/every-nth.js';
import { fisherExactPValue, type Rate } from '../../../patterns/statistics.js';

/** The balancer counts as failing more often than its nodes if the probability of a coincidence is at most this. */
const SIGNIFICANCE_LEVEL = 0.05;

export const failureRateOf = (requests: readonly RootRequest[]): Rate => ({
  failed: requests.filter(({ result }) => result !== undefined).length,
  of: requests.length,
});

/** Returns, in sending order, whether each sequential (`inTurn`) request failed. Returns undefined if a planned request is missing. */
function failureSequence(ctx: CheckContext, { balanced }: RootTraffic): readonly boolean[] | undefined {
  const sequential = balanced.filter(({ request }) => request.inTurn === true);
  const planned = balancerRootRequests(ctx).filter((request) => request.inTurn === true);
  if (sequential.length < planned.length) return undefined;
  return sequential.toSorted((a, b) => a.fromMs - b.fromMs).map(({ result }) => result !== undefined);
}

/** A node that the declared proxy cannot reach may be down, and then accounts for errors of the balancer. */
const countsForNode = (request: RootRequest): boolean =>
  isEvidenceOfTarget(request) || request.result?.data.trouble === 'target-unreachable';

export function compareWithNodes(ctx: CheckContext, traffic: RootTraffic) {
  const sequence = failureSequence(ctx, traffic);
  const period = sequence === undefined ? undefined : periodOf(sequence);
  const sequenceSuffix = sequence === undefined ? '' : ` in ${sequence.length} sequential requests`;
  const patternText =
    period === undefined ? `no regular pattern${sequenceSuffix}` : `1 in every ${period.every} of ${sequence?.length} sequential requests`;
  // The first request to each node is left out. All checks share that request, and it does not use a new connection.
  const directRequests = [...traffic.direct.values()].flatMap((nodeRequests) => nodeRequests.slice(1).filter(countsForNode));
  const { failed, of } = failureRateOf(directRequests);
  const directRate = { failed, of };
  const comparison = { direct: directRate, period: period === undefined ? null : { ...period, of: sequence?.length ?? 0 } };
  if (of === 0) return { comparisonText: patternText, comparison };
  const chance = fisherExactPValue(failureRateOf(traffic.balanced), directRate);
  const failsMoreOften = chance <= SIGNIFICANCE_LEVEL;
  const comparisonText = failsMoreOften
    ? 'more often than the nodes themselves'
    : 'no more often than the nodes themselves can account for';
  return {
    comparisonText: `${patternText}, where ${failed} of ${of} failed directly: ${comparisonText}`,
    comparison: { ...comparison, chance, excess: failsMoreOften },
  };
}
