import { failsWith } from '../../../judge/result-queries.js';
import type { RunView } from '../../../judge/run-view.js';
import { providerControlsOf } from '../../facts/controls.js';
import { disabledInMysql } from '../../facts/disabled-in-mysql.js';
import { providerStatuses } from '../../facts/provider-status.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { claimByClaim, failuresOf, groupUnderCause, suspectsOf } from '../claim-helpers.js';
import { isAboutRefusedProvider } from './own-cooldowns.js';

/**
 * Blames a neighbour (another environment on the same Redis) if our nodes refuse a provider for no reason of their own. AISBF keeps in
 * Redis which providers are disabled, so a neighbour that writes under our key prefix disables them for us too.
 * @example `staging` shares our prefix, and our nodes refuse `beta`, although no call of this run failed there. The claim
 * about `beta` becomes part of the claim against `staging`.
 */
export const groupRefusalsUnderNeighbour = claimByClaim((view, claims, claim) => {
  if (!isAboutRefusedProvider(claim)) return claims;
  const providers = suspectsOf(claim, 'provider');
  const neighbourClaim = claims.find((other) => showsNeighbourInOurPrefix(view, other));
  if (neighbourClaim === undefined || hasOwnReasonToRefuse(view, providers)) return claims;
  const fact = `our nodes refuse to call ${joinAllNames(providers)}, although none of the calls in this run failed there`;
  return groupUnderCause(claims, neighbourClaim, [claim], fact);
});

/** True if the claim reports a neighbour's provider state (`state-in-ours`) or cached responses (`writes-into-ours`) under our prefix. */
const showsNeighbourInOurPrefix = (view: RunView, claim: Claim): boolean =>
  failuresOf(view, claim).some(failsWith('state-in-ours', 'writes-into-ours'));

/** True if a call of this run failed at one of the providers, or a row in our own MySQL disables one. */
function hasOwnReasonToRefuse(view: RunView, providers: readonly string[]): boolean {
  const directCalls = providerControlsOf(view);
  return providerStatuses(directCalls)
    .filter(({ provider }) => providers.includes(provider))
    .some(({ provider, failing }) => failing.length > 0 || disabledInMysql(view).includes(provider));
}
