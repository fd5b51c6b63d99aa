import { nodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { probeBalancer } from '../describe/follow-up.js';
import { balancerSuspect } from '../facts/suspects.js';
import { type ClaimParts, makeClaim } from '../make-claim.js';
import type { Claim } from '../rule.js';

type BalancerClaimParts = Pick<ClaimParts, 'finding' | 'facts' | 'explains'> & Partial<Omit<ClaimParts, 'finding'>>;

/** Builds a claim (a proposed finding) that suspects the balancer. The fields of `parts` override the defaults. */
export const againstBalancer = (rule: string, view: RunView, parts: BalancerClaimParts): Claim =>
  makeClaim(rule, {
    suspects: [balancerSuspect],
    // If only the choice of upstreams is wrong, no request has failed. The headers of a few responses then show the problem.
    next: parts.explains.every(({ cell }) => cell.part === 'reach') ? probeBalancer(view, 2 * nodesOf(view).length + 2) : undefined,
    ...parts,
  });
