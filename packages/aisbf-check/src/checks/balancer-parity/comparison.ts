/** Compares the `GET /` ("root") requests through the balancer (`balanced`) with the same requests sent directly to the nodes. */

import { chanceOfExcess, type Rate } from '../../patterns/chance.js';
import { periodOf } from '../../patterns/every-nth.js';
import type { CheckContext } from '../core/check.js';
import { balancerRootRequests } from '../scenarios/balancer-roots.js';
import { isEvidenceOfTarget, type RootRequest } from '../scenarios/root-request.js';
import type { RootTraffic } from '../scenarios/root-traffic.js';

/** The balancer counts as failing more often than its nodes if the probability of a coincidence is at most this. */
const SIGNIFICANCE_LEVEL = 0.05;

/** Returns how many requests `failed` out `of` all. A request has a `verdict` (a test result) only if it failed. */
export const failureRateOf = (requests: readonly RootRequest[]): Rate => ({
  failed: requests.filter(({ verdict }) => verdict !== undefined).length,
  of: requests.length,
});

/** Returns whether each of the sequential (`inTurn`) requests failed, in sending order. Returns undefined if one is missing. */
function failureSequence(ctx: CheckContext, { balanced }: RootTraffic): readonly boolean[] | undefined {
  const sequential = balanced.filter(({ request }) => request.inTurn === true);
  const planned = balancerRootRequests(ctx).filter((request) => request.inTurn === true);
  if (sequential.length < planned.length) return undefined;
  return sequential.toSorted((a, b) => a.fromMs - b.fromMs).map(({ verdict }) => verdict !== undefined);
}

/** Compares the balancer's failure rate with that of the nodes, and looks for a periodic pattern. Returns a description (`words`) and result data. */
export function compareWithNodes(ctx: CheckContext, traffic: RootTraffic) {
  const sequence = failureSequence(ctx, traffic);
  const period = sequence === undefined ? undefined : periodOf(sequence);
  const sequenceSuffix = sequence === undefined ? '' : ` in ${sequence.length} sequential requests`;
  const patternText =
    period === undefined ? `no regular pattern${sequenceSuffix}` : `1 in every ${period.every} of ${sequence?.length} sequential requests`;
  // Each node's first request, which all checks share, is skipped. Only the later ones use new connections.
  const directRequests = [...traffic.direct.values()].flatMap((nodeRequests) => nodeRequests.slice(1).filter(isEvidenceOfTarget));
  const { failed, of } = failureRateOf(directRequests);
  const data = { direct: { failed, of }, period: period === undefined ? null : { ...period, of: sequence?.length ?? 0 } };
  if (of === 0) return { words: patternText, data };
  const chance = chanceOfExcess(failureRateOf(traffic.balanced), { failed, of });
  const excess = chance <= SIGNIFICANCE_LEVEL;
  const comparisonText = excess ? 'more often than the nodes themselves' : 'no more often than the nodes themselves can account for';
  return { words: `${patternText}, where ${failed} of ${of} failed directly: ${comparisonText}`, data: { ...data, chance, excess } };
}
