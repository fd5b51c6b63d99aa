import { isEqual, isSubsetWith } from 'es-toolkit';
import type { RunView } from '../../../judge/run-view.js';
import { isAttributed } from '../../locate/cases/attributed-claim.js';
import type { Claim } from '../../rule.js';
import { mayChangeResponses } from '../../specs/explained-tests.js';
import { failuresOf, groupUnderCause, passOverEachClaim } from '../claim-helpers.js';

/**
 * Breaks the tie when statistics cannot tell several suspects apart: if a rule has already found a fault in one of them, that fault
 * takes over the failures.
 * @example Some failures correlate equally well with `aisbf-2` and with `beta`, and a rule reports an error on `aisbf-2`.
 * Only that error is reported, and it explains those failures too.
 */
export const groupTiesUnderKnownFault = passOverEachClaim((view, claims, tie) => {
  // An attributed claim comes from statistics. Its rivals are the sets of suspects that fit as well as its first choice (`culprits`).
  const { culprits, rivals } = tie.finding;
  if (!isAttributed(tie) || rivals.length === 0) return claims;
  const tiedSuspects = [culprits, ...rivals];
  const blamesTiedSuspects = ({ finding }: Claim): boolean =>
    tiedSuspects.some((suspects) => isSubsetWith(finding.culprits, suspects, isEqual));
  const cause = claims.find((claim) => isKnownFault(view, claim) && blamesTiedSuspects(claim));
  return cause === undefined ? claims : groupUnderCause(claims, cause, [tie]);
});

/** True if a rule made the claim, it is more than a warning, and it can make requests fail, which a wrong clock cannot. */
function isKnownFault(view: RunView, claim: Claim): boolean {
  if (isAttributed(claim) || claim.finding.severity === 'warning') return false;
  return mayChangeResponses(failuresOf(view, claim));
}
