import { casesWithIds, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isProviderCode } from '../facts/controls.js';
import { isBlockedByCooldown } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

/** True if a call to one of these providers failed in a way that puts the provider into cooldown. */
const causesCooldown = (testCase: JudgedCase, providers: readonly string[]): boolean =>
  isFailedCase(testCase) && isProviderCode(testCase.verdict.code) && providersOf(testCase).some((provider) => providers.includes(provider));

/**
 * Removes unrelated cooldowns from the claims that explain failures. A test case in cooldown is removed from a claim if both hold:
 * - The claim explains no failed call to the provider of that test case.
 * - Another claim also lists the test case, and that other claim lists no failed test case.
 */
export function detachUnrelatedCooldowns(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const cooldownIds = new Set(view.cells.filter(isBlockedByCooldown).map(({ id }) => id));
  if (cooldownIds.size === 0) return claims;
  const casesByClaim = claims.map((claim) => casesWithIds(view, claim.explains));
  const casesOfFailureFreeClaims = casesByClaim.filter((cases) => !cases.some(isFailedCase)).flat();
  const idsExplainedElsewhere = new Set(casesOfFailureFreeClaims.map(({ id }) => id));
  return claims.map((claim, index) => {
    const cases = casesByClaim[index] ?? [];
    if (!cases.some(isFailedCase)) return claim;
    const isCausedByClaim = (cooldown: JudgedCase): boolean => cases.some((other) => causesCooldown(other, providersOf(cooldown)));
    const removableCooldowns = cases.filter(({ id }) => cooldownIds.has(id) && idsExplainedElsewhere.has(id));
    const unrelatedIds = new Set(removableCooldowns.filter((cooldown) => !isCausedByClaim(cooldown)).map(({ id }) => id));
    return unrelatedIds.size === 0 ? claim : { ...claim, explains: claim.explains.filter((id) => !unrelatedIds.has(id)) };
  });
}
