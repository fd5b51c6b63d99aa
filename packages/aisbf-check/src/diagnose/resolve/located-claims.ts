import type { RunView } from '../../judge/run-view.js';
import { attributedClaim } from '../locate/cases/attributed-claim.js';
import type { Attribution } from '../locate/cases/attribution.js';
import type { Claim } from '../rule.js';
import { withCasesBlockedByChats } from './blocked-cases.js';

/**
 * Turns the results of the statistics (attributions) into claims (proposed findings), so that they are reported like those of rules.
 * @example The attribution "these 6 failed chats correlate with `aisbf-2`" becomes a claim against that node, which explains the 6 chats.
 */
export const locatedClaims = (view: RunView, attributions: readonly Attribution[]): readonly Claim[] =>
  attributions.map((attribution) => {
    const claim = attributedClaim(view, attribution);
    // A failed chat also leaves its latency, cost and streaming test cases without a result, so the claim is extended to explain those.
    return withCasesBlockedByChats(view, claim);
  });
