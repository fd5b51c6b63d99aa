import { difference, intersection } from 'es-toolkit';
import { casesWithIds, isFailedCase, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isProviderCode } from '../facts/controls.js';
import { isBlockedByCooldown } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';
import { explainedBy, type ReviseClaims } from './claim-helpers.js';

/**
 * Keeps a failure from hiding a cooldown that it did not cause. A cooldown leaves tests inconclusive.
 * `chooseCauses` would drop the cooldown claim if a failure claim listed those tests.
 * @example `aisbf-1` has `alpha` in cooldown, and a table in MySQL is unreadable. The claim against MySQL also lists the inconclusive
 * chats with `alpha`. This pass takes them off that list, so that both problems are reported.
 */
export const detachUnrelatedCooldowns: ReviseClaims = (view, claims) => {
  if (!view.cases.some(isBlockedByCooldown)) return claims;
  const isFailureClaim = (claim: Claim): boolean => casesWithIds(view, claim.explains).some(isFailedCase);
  const inconclusiveClaims = claims.filter((claim) => !isFailureClaim(claim));
  const cooldownCases = casesWithIds(view, explainedBy(inconclusiveClaims)).filter(isBlockedByCooldown);
  return claims.map((claim) => (isFailureClaim(claim) ? withoutUnrelatedCases(view, claim, cooldownCases) : claim));
};

/** A test that ran into a cooldown stays with the claim only if the claim has a failed call to one of the test's providers. */
function withoutUnrelatedCases(view: RunView, claim: Claim, cooldownCases: readonly JudgedCase[]): Claim {
  const failedCalls = casesWithIds(view, claim.explains).filter((judged) => isFailedCase(judged) && isProviderCode(judged.result.code));
  const failedProviders = failedCalls.flatMap(providersOf);
  const unrelatedCases = cooldownCases.filter((judged) => intersection(providersOf(judged), failedProviders).length === 0);
  const unrelatedIds = unrelatedCases.map(({ id }) => id);
  const explains = difference(claim.explains, unrelatedIds);
  return explains.length === claim.explains.length ? claim : { ...claim, explains };
}
