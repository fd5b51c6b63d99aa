import { casesNamed, failed, providersOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { isProviderCode } from '../facts/controls.js';
import { isResting } from '../locate/cases/observations.js';
import type { Claim } from '../rule.js';

/** Whether a call to one of these providers failed in a way that makes a node let it rest. */
const trips = (testCase: JudgedCase, providers: readonly string[]): boolean =>
  failed(testCase) && isProviderCode(testCase.verdict.code) && providersOf(testCase).some((one) => providers.includes(one));

/**
 * A node that lets a provider rest tells something of that provider. What is wrong with the node or with an identity accounts for it only
 * together with calls to that provider that failed. Otherwise the answer is left to a claim that is about nothing but such answers.
 */
export function withoutOthersRest(view: RunView, claims: readonly Claim[]): readonly Claim[] {
  const resting = new Set(view.cells.filter(isResting).map(({ id }) => id));
  if (resting.size === 0) return claims;
  const explained = claims.map((claim) => casesNamed(view, claim.explains));
  const ofRest = new Set(explained.filter((cases) => !cases.some(failed)).flatMap((cases) => cases.map(({ id }) => id)));
  return claims.map((claim, at) => {
    const cases = explained[at] ?? [];
    if (!cases.some(failed)) return claim;
    const others = cases.filter(
      (testCase) => resting.has(testCase.id) && ofRest.has(testCase.id) && !cases.some((other) => trips(other, providersOf(testCase))),
    );
    const ids = new Set(others.map(({ id }) => id));
    return ids.size === 0 ? claim : { ...claim, explains: claim.explains.filter((id) => !ids.has(id)) };
  });
}
