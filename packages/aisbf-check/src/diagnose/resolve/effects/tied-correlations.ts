import { isEqual } from 'es-toolkit';
import type { RunView } from '../../../judge/run-view.js';
import type { Suspect } from '../../../model/finding.js';
import { isStatistical } from '../../locate/cases/attributed-claim.js';
import type { Claim } from '../../rule.js';
import { mayChangeResponses } from '../../specs/explained-tests.js';
import { claimByClaim, failuresOf, groupUnderCause } from '../claim-helpers.js';

/**
 * Breaks the tie when statistics cannot tell several suspects apart: if a rule has already found a fault in one of them, that fault
 * takes over the failures.
 * @example Some failures correlate equally well with `aisbf-2` and with `beta`, and a rule reports an error on `aisbf-2`.
 * Only that error is reported, and it explains those failures too.
 */
export const groupTiesUnderKnownFault = claimByClaim((view, claims, claim) => {
  // The `rivals` of a claim (proposed finding) are the sets of suspects that fit as well as its first choice, the `culprits`.
  const { culprits, rivals } = claim.finding;
  const isTie = isStatistical(claim) && rivals.length > 0;
  if (!isTie) return claims;
  const blamesOneTiedSet = (other: Claim): boolean => [culprits, ...rivals].some((suspects) => blamesAll(other, suspects));
  const cause = claims.find((other) => isKnownFault(view, other) && blamesOneTiedSet(other));
  return cause === undefined ? claims : groupUnderCause(claims, cause, [claim]);
});

function blamesAll({ finding }: Claim, suspects: readonly Suspect[]): boolean {
  const isBlamed = (suspect: Suspect): boolean => finding.culprits.some((blamed) => isEqual(blamed, suspect));
  return suspects.every(isBlamed);
}

/** True if a rule made the claim, it is more than a warning, and its fault can change a response, unlike a wrong clock or certificate. */
function isKnownFault(view: RunView, claim: Claim): boolean {
  if (isStatistical(claim) || claim.finding.severity === 'warning') return false;
  return mayChangeResponses(failuresOf(view, claim));
}
