import { casesNamed, failed, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isProviderCode } from '../facts/controls.js';
import { isBlockedByCooldown } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

/** True if a call to one of these providers failed in a way that puts the provider into cooldown. */
const causesCooldown = (testCase: JudgedCase, providers: readonly string[]): boolean =>
  failed(testCase) && isProviderCode(testCase.verdict.code) && providersOf(testCase).some((one) => providers.includes(one));

/**
 * A node stops calling a failing provider for a while, so this cooldown is evidence about the provider. A claim (proposed finding) against a
 * node or an identity may explain it only if it also explains a failed call to that provider. Otherwise this step leaves the cooldown to a
 * claim that explains no failure, if there is one.
 */
export function detachUnrelatedCooldowns(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const cooldowns = new Set(view.cells.filter(isBlockedByCooldown).map(({ id }) => id));
  if (cooldowns.size === 0) return claims;
  const explained = claims.map((claim) => casesNamed(view, claim.explains));
  const explainedWithoutFailure = new Set(explained.filter((cases) => !cases.some(failed)).flatMap((cases) => cases.map(({ id }) => id)));
  return claims.map((claim, index) => {
    const cases = explained[index] ?? [];
    if (!cases.some(failed)) return claim;
    const unrelated = cases.filter(
      (testCase) =>
        cooldowns.has(testCase.id) &&
        explainedWithoutFailure.has(testCase.id) &&
        !cases.some((other) => causesCooldown(other, providersOf(testCase))),
    );
    const ids = new Set(unrelated.map(({ id }) => id));
    return ids.size === 0 ? claim : { ...claim, explains: claim.explains.filter((id) => !ids.has(id)) };
  });
}
