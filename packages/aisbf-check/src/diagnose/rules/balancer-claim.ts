import { probedNodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { type ClaimParts, makeClaim } from '../claims/make-claim.js';
import { balancerSuspect } from '../facts/suspects.js';
import { balancerLoopCommand } from '../phrases/follow-up.js';
import type { Claim } from '../rule.js';

type BalancerClaimParts = Pick<ClaimParts, 'finding' | 'facts' | 'explains'> & Partial<Omit<ClaimParts, 'finding'>>;

/** Returns a command that sends enough requests through the balancer to reach each node twice, with 2 to spare. */
const probeEachNodeTwice = (view: RunView): string => balancerLoopCommand(view, 2 * probedNodesOf(view).length + 2);

export function claimAgainstBalancer(rule: string, view: RunView, overrides: BalancerClaimParts): Claim {
  // If only reach test cases fail, there is no failed request to repeat. The command then shows which nodes the balancer chooses.
  const isOnlyAboutReach = overrides.explains.every(({ test }) => test.part === 'reach');
  return makeClaim(rule, {
    suspects: [balancerSuspect],
    next: isOnlyAboutReach ? probeEachNodeTwice(view) : undefined,
    ...overrides,
  });
}
