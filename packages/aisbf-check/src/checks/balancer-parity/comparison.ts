import { chanceOfExcess, type Rate } from '../../patterns/chance.js';
import { periodOf } from '../../patterns/every-nth.js';
import type { CheckContext } from '../core/check.js';
import { balancerRoots } from '../scenarios/balancer-roots.js';
import { isEvidenceOfTarget, type RootRequest } from '../scenarios/root-request.js';
import type { RootTraffic } from '../scenarios/root-traffic.js';

/** The balancer counts as failing more often than its nodes if the probability of a coincidence is at most this. */
const SIGNIFICANCE_LEVEL = 0.05;

/** Counts the failed requests. A request has a `verdict` only if it failed. */
export const rateOf = (requests: readonly RootRequest[]): Rate => ({
  failed: requests.filter(({ verdict }) => verdict !== undefined).length,
  of: requests.length,
});

/** Returns whether each of the sequential (`inTurn`) requests failed, in sending order. Returns undefined if one is missing. */
function failureSequence(ctx: CheckContext, { balanced }: RootTraffic): readonly boolean[] | undefined {
  const inTurn = balanced.filter(({ request }) => request.inTurn === true);
  if (inTurn.length < balancerRoots(ctx).filter((request) => request.inTurn === true).length) return undefined;
  return inTurn.toSorted((a, b) => a.fromMs - b.fromMs).map(({ verdict }) => verdict !== undefined);
}

/** Compares the balancer's failure rate with that of the nodes, and looks for a periodic pattern. Returns a description and result data. */
export function compareWithNodes(ctx: CheckContext, traffic: RootTraffic) {
  const sequence = failureSequence(ctx, traffic);
  const period = sequence === undefined ? undefined : periodOf(sequence);
  const patternText =
    period === undefined
      ? `no regular pattern${sequence === undefined ? '' : ` in ${sequence.length} sequential requests`}`
      : `1 in every ${period.every} of ${sequence?.length} sequential requests`;
  const directRequests = [...traffic.direct.values()].flatMap(([, ...paired]) => paired.filter(isEvidenceOfTarget));
  const { failed, of } = rateOf(directRequests);
  const data = { direct: { failed, of }, period: period === undefined ? null : { ...period, of: sequence?.length ?? 0 } };
  if (of === 0) return { words: patternText, data };
  const chance = chanceOfExcess(rateOf(traffic.balanced), { failed, of });
  const excess = chance <= SIGNIFICANCE_LEVEL;
  const comparisonText = excess ? 'more often than the nodes themselves' : 'no more often than the nodes themselves can account for';
  return { words: `${patternText}, where ${failed} of ${of} failed directly: ${comparisonText}`, data: { ...data, chance, excess } };
}
