import { count, failed, failedWith, map, nodesOf, numberIn, passed, sameChatOnEachNode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { probeBalancer } from '../describe/follow-up.js';
import { balancerSuspect, type ClaimParts, makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

type Own = Pick<ClaimParts, 'finding' | 'facts' | 'explains'> & Partial<Omit<ClaimParts, 'finding'>>;

/** A claim against the balancer; what it says itself wins. */
export const againstBalancer = (rule: string, view: RunView, parts: Own): Claim =>
  makeClaim(rule, {
    suspects: [balancerSuspect],
    // Where only the choice of upstreams is wrong, no request failed: the headers of a few responses show it.
    next: parts.explains.every(({ cell }) => cell.part === 'reach') ? probeBalancer(view, 2 * nodesOf(view).length + 2) : undefined,
    ...parts,
  });

/** The same ask does well on the nodes themselves. */
export const twinsPass = (view: RunView, testCase: JudgedCase): boolean => {
  const direct = sameChatOnEachNode(view, testCase);
  return direct.some(passed) && !direct.some(failed);
};

/** The same ask does well on some node, and on none does it fail in that way. */
export const failsOtherwiseThere = (view: RunView, testCase: JudgedCase): boolean => {
  const direct = sameChatOnEachNode(view, testCase);
  return direct.some(passed) && !direct.some((twin) => failedWith(twin, testCase.verdict.code));
};

const percent = (chance: number): string => (chance < 0.0001 ? 'less than 0.01 %' : `${(chance * 100).toFixed(2)} %`);

/** How the failures through the balancer compare with those of the nodes, and in which order they came. */
export function comparisonOf(responses: JudgedCase): readonly string[] {
  const direct = map(responses, 'direct');
  const period = map(responses, 'period');
  const every = numberIn(period, 'every');
  // The comparison is made with reads; chats may fail all the same.
  if (count(responses, 'failed') === 0) return [`reads pass through the balancer: ${count(responses, 'of')} of ${count(responses, 'of')}`];
  return [
    ...(numberIn(direct, 'of') === 0
      ? []
      : [
          `${count(responses, 'failed')} of ${count(responses, 'of')} requests failed through the balancer, ${numberIn(direct, 'failed')} of ${numberIn(direct, 'of')} directly`,
        ]),
    ...(every === 0
      ? []
      : [
          `every ${every}. request failed, from number ${numberIn(period, 'first')} on, of ${numberIn(period, 'of')} in sequence: chance explains that in at most ${percent(numberIn(period, 'chance'))} of runs`,
        ]),
  ];
}
