import { withSeverityOfRoutes } from '../claims/declared-routes.js';
import { missingResults } from '../facts/missing-results.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import { withoutClaimsOnDeparted } from '../rules/dns-nodes.js';
import { claimsForExceededLimits } from '../rules/exceeded-limits.js';
import { claimsForFlakyTests } from '../rules/flaky-tests.js';
import { claimsForSkippedRoutes } from '../rules/skipped-routes.js';
import { attachSpecsToClaims } from '../specs/attach-to-claims.js';
import { claimsForSpecs } from '../specs/unexplained-failures.js';
import { chooseCauses } from './choose.js';
import { explainedBy, type PassFunction } from './claim-helpers.js';
import { replaceWithCommonCause } from './common-cause.js';
import { requireControls } from './controls/provider-controls.js';
import { absorbEffects } from './effects/provider-effects.js';
import { mergeEqualClaims } from './equal-claims.js';
import { locatedClaims } from './located-claims.js';
import { mergeBySource } from './merge-by-source.js';
import { withCommonSlowness } from './slow-chats.js';
import { blameNodesIfStoresDisagree } from './stale-nodes.js';
import { requireControlsForTimeouts } from './timeouts/node-timeouts.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';
import { verifyClaims } from './verify.js';
import { preferWhatWorks } from './what-works.js';

/** One step from the claims that the rules propose to those that are reported. */
export interface Pass {
  readonly name: string;
  /** A record of the corpus whose findings differ without this pass. `passes.test.ts` proves it, and changes some records first. */
  readonly record: string;
  /**
   * - `choose` sees neither the claims of exclusive rules, nor their test cases.
   * - `locate` sees the run as the rules do.
   * - `settle` sees the whole run.
   */
  readonly stage: 'choose' | 'locate' | 'settle';
  readonly run: PassFunction;
}

const adding =
  (propose: PassFunction): PassFunction =>
  (view, claims) => [...claims, ...propose(view, claims)];

const forSkippedRoutes: PassFunction = (view, claims) => {
  const causes = claims.map(({ finding, explains }) => ({ finding, cells: explains }));
  return claimsForSkippedRoutes(view, () => new Set([...explainedBy(claims), ...missingResults(view, causes)]));
};

/** The passes, in the order in which they run. `npm run corpus -- --trace RECORD` shows what each does to a record. */
export const PASSES: readonly Pass[] = [
  { name: 'detach-cooldowns', record: 'node-disabled-provider@aisbf-1-alpha', stage: 'choose', run: detachUnrelatedCooldowns },
  { name: 'choose-causes', record: 'balancer-cuts-streams', stage: 'choose', run: chooseCauses },
  { name: 'merge-by-source', record: 'node-flaps@aisbf-3', stage: 'choose', run: mergeBySource },
  { name: 'common-cause', record: 'mysql-hangs-with-readme', stage: 'choose', run: replaceWithCommonCause },
  {
    name: 'exceeded-limits',
    record: 'healthy-lab',
    stage: 'choose',
    run: adding((view, claims) => claimsForExceededLimits(view, explainedBy(claims))),
  },
  {
    name: 'locate-rest',
    record: 'billing-filter-crashes-for-user',
    stage: 'locate',
    run: adding((view, claims) => locatedClaims(view, attributionsOf(view, explainedBy(claims)))),
  },
  { name: 'common-slowness', record: 'healthy-lab', stage: 'locate', run: withCommonSlowness },
  {
    name: 'route-severity',
    record: 'link-to-provider-stops',
    stage: 'locate',
    run: (view, claims) => claims.map((claim) => withSeverityOfRoutes(view, claim)),
  },
  { name: 'attach-specs', record: 'mysql-hangs-with-readme', stage: 'settle', run: attachSpecsToClaims },
  {
    name: 'failed-specs',
    record: 'nodes-drop-response-format',
    stage: 'settle',
    run: adding((view, claims) => claimsForSpecs(view, explainedBy(claims))),
  },
  { name: 'skipped-routes', record: 'spare-without-key', stage: 'settle', run: adding(forSkippedRoutes) },
  { name: 'flaky-tests', record: 'healthy-lab', stage: 'settle', run: adding(claimsForFlakyTests) },
  // A setting that differs where requests fail needs no counts, so this comes before the controls.
  { name: 'what-works', record: 'new-address-on-one-node', stage: 'settle', run: preferWhatWorks },
  { name: 'controls', record: 'error-in-every-second-200', stage: 'settle', run: requireControls },
  { name: 'time-out-controls', record: 'healthy-lab', stage: 'settle', run: requireControlsForTimeouts },
  { name: 'stale-nodes', record: 'user-provider-renamed', stage: 'settle', run: blameNodesIfStoresDisagree },
  { name: 'absorb-effects', record: 'error-in-every-second-200', stage: 'settle', run: absorbEffects },
  { name: 'merge-equal', record: 'new-key-on-one-node', stage: 'settle', run: mergeEqualClaims },
  { name: 'verify', record: 'node-disabled-provider@aisbf-1-alpha', stage: 'settle', run: verifyClaims },
  { name: 'departed-nodes', record: 'node-flaps@aisbf-3', stage: 'settle', run: withoutClaimsOnDeparted },
];
