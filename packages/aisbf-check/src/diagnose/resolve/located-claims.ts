import type { RunView } from '../../judge/run-view.js';
import { attributedClaim } from '../locate/cases/attributed-claim.js';
import type { Attribution } from '../locate/cases/attribution.js';
import type { Claim } from '../rule.js';
import { withCasesBlockedByChats } from './blocked-cases.js';

/**
 * Turns the results of the statistics (attributions) into claims, so that they are reported like those of rules.
 * @example The attribution "these 6 failed chats correlate with `aisbf-2`" becomes a claim against that node, which explains the 6 chats
 * and the latency, cost and streaming tests that they left without a result.
 */
export const locatedClaims = (view: RunView, attributions: readonly Attribution[]): readonly Claim[] =>
  attributions.map((attribution) => withCasesBlockedByChats(view, attributedClaim(view, attribution)));
