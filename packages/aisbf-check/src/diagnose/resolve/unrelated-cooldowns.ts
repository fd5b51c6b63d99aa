import { intersection } from 'es-toolkit';
import { casesWithIds, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { isProviderCode } from '../facts/controls.js';
import { isBlockedByCooldown } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';
import { explainedBy, type PassFunction } from './claim-helpers.js';

/**
 * Keeps a claim (proposed finding) from hiding a cooldown that it did not cause. After failed calls, AISBF stops calling a provider for
 * a while (a cooldown), which leaves tests inconclusive. The claim about the cooldown thus has no failed test. The next pass drops such a
 * claim if one with failures lists the same tests. The latter therefore loses them, unless it has a failed call to their provider.
 * @example `aisbf-1` has `alpha` in cooldown, and a table in MySQL is unreadable. If the claim against MySQL also lists the inconclusive
 * chats with `alpha`, it loses them, so that both problems are reported.
 */
export const detachUnrelatedCooldowns: PassFunction = (view, claims) => {
  if (!view.cells.some(isBlockedByCooldown)) return claims;
  const hasFailures = (claim: Claim): boolean => casesWithIds(view, claim.explains).some(isFailedCase);
  // A test is taken away only if a claim without failures is there to explain it.
  const idsWithOwnClaim = explainedBy(claims.filter((claim) => !hasFailures(claim)));
  return claims.map((claim) => {
    const cases = casesWithIds(view, claim.explains);
    const failures = cases.filter(isFailedCase);
    if (failures.length === 0) return claim;
    const failuresAtProviders = failures.filter(({ verdict }) => isProviderCode(verdict.code));
    const providersWithFailedCalls = failuresAtProviders.flatMap(providersOf);
    const isUnrelated = (testCase: JudgedCase): boolean => intersection(providersOf(testCase), providersWithFailedCalls).length === 0;
    const casesInCooldown = cases.filter((testCase) => isBlockedByCooldown(testCase) && idsWithOwnClaim.has(testCase.id));
    const detachedIds = new Set(casesInCooldown.filter(isUnrelated).map(({ id }) => id));
    return detachedIds.size === 0 ? claim : { ...claim, explains: claim.explains.filter((id) => !detachedIds.has(id)) };
  });
};
