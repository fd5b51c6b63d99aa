import { attributionsOf } from '../locate/cases/remainder.js';
import { withSeverityOfRoutes } from '../policy/declared-routes.js';
import { withoutClaimsOnDeparted } from '../rules/dns-nodes.js';
import { claimsForExceededLimits } from '../rules/exceeded-limits.js';
import { claimsForFlakyTests } from '../rules/flaky-tests.js';
import { claimsForSkippedRoutes } from '../rules/skipped-routes.js';
import { attachSpecsToClaims } from '../specs/known-causes.js';
import { claimsForSpecs } from '../specs/spec-claims.js';
import { chooseCauses } from './choose.js';
import { replaceWithCommonCause } from './common-cause.js';
import { withCommonSlowness } from './common-slowness.js';
import { requireControls } from './laws/controls.js';
import { absorbEffects } from './laws/effects.js';
import { mergeEqualClaims } from './laws/equal-claims.js';
import { explainedBy, type Law } from './laws/law.js';
import { requireControlsForTimeouts } from './laws/timeouts.js';
import { preferWhatWorks } from './laws/what-works.js';
import { hearStores } from './laws/witnesses.js';
import { locatedClaims } from './located-claims.js';
import { mergeBySource } from './merge-by-source.js';
import { missingResults } from './missing-results.js';
import { dropGuesses } from './unknown-conclusions.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';
import { verifyClaims } from './verify.js';

/** One step from the claims that the rules propose to those that are reported. */
export interface Pass {
  readonly name: string;
  /**
   * - `choose` sees neither the claims of exclusive rules, nor their test cases.
   * - `locate` sees the run as the rules do.
   * - `settle` sees the whole run.
   */
  readonly stage: 'choose' | 'locate' | 'settle';
  readonly run: Law;
}

const adding =
  (propose: Law): Law =>
  (view, claims) => [...claims, ...propose(view, claims)];

const forSkippedRoutes: Law = (view, claims) => {
  const causes = claims.map(({ finding, explains }) => ({ finding, cells: explains }));
  return claimsForSkippedRoutes(view, () => new Set([...explainedBy(claims), ...missingResults(view, causes)]));
};

/** The passes, in the order in which they run. `npm run corpus -- --trace RECORD` shows what each does to a record. */
export const PASSES: readonly Pass[] = [
  { name: 'drop-guesses', stage: 'choose', run: dropGuesses },
  { name: 'detach-cooldowns', stage: 'choose', run: detachUnrelatedCooldowns },
  { name: 'choose-causes', stage: 'choose', run: chooseCauses },
  { name: 'merge-by-source', stage: 'choose', run: mergeBySource },
  { name: 'common-cause', stage: 'choose', run: replaceWithCommonCause },
  { name: 'exceeded-limits', stage: 'choose', run: adding((view, claims) => claimsForExceededLimits(view, explainedBy(claims))) },
  { name: 'locate-rest', stage: 'locate', run: adding((view, claims) => locatedClaims(view, attributionsOf(view, explainedBy(claims)))) },
  { name: 'common-slowness', stage: 'locate', run: withCommonSlowness },
  { name: 'route-severity', stage: 'locate', run: (view, claims) => claims.map((claim) => withSeverityOfRoutes(view, claim)) },
  { name: 'attach-specs', stage: 'settle', run: attachSpecsToClaims },
  { name: 'failed-specs', stage: 'settle', run: adding((view, claims) => claimsForSpecs(view, explainedBy(claims))) },
  { name: 'skipped-routes', stage: 'settle', run: adding(forSkippedRoutes) },
  { name: 'flaky-tests', stage: 'settle', run: adding(claimsForFlakyTests) },
  // A setting that differs where requests fail needs no counts, so this comes before the controls.
  { name: 'what-works', stage: 'settle', run: preferWhatWorks },
  { name: 'controls', stage: 'settle', run: requireControls },
  { name: 'time-out-controls', stage: 'settle', run: requireControlsForTimeouts },
  { name: 'hear-stores', stage: 'settle', run: hearStores },
  { name: 'absorb-effects', stage: 'settle', run: absorbEffects },
  { name: 'merge-equal', stage: 'settle', run: mergeEqualClaims },
  { name: 'verify', stage: 'settle', run: verifyClaims },
  { name: 'departed-nodes', stage: 'settle', run: withoutClaimsOnDeparted },
];
