import { nodesOf } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { probeBalancer } from '../describe/follow-up.js';
import { balancerSuspect } from '../facts/suspects.js';
import { type ClaimParts, makeClaim } from '../make-claim.js';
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
