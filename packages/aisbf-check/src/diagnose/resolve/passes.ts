import { withSeverityOfRoutes } from '../claims/declared-routes.js';
import { missingResults } from '../facts/missing-results.js';
import { attributionsOf } from '../locate/cases/remainder.js';
import { withoutClaimsOnDeparted } from '../rules/dns-nodes.js';
import { claimsForExceededLimits } from '../rules/exceeded-limits.js';
import { claimsForFlakyTests } from '../rules/flaky-tests.js';
import { claimsForUnexplainedErrors } from '../rules/provider-warnings.js';
import { claimsForSkippedRoutes } from '../rules/skipped-routes.js';
import { attachSpecsToClaims } from '../specs/attach-to-claims.js';
import { claimsForSpecs } from '../specs/unexplained-failures.js';
import { chooseCauses } from './choose.js';
import { explainedBy, type ReviseClaims } from './claim-helpers.js';
import { replaceWithCommonCause } from './common-cause.js';
import { requireControlsForProviders } from './controls/provider-controls.js';
import { requireControlsForSpecs } from './controls/spec-controls.js';
import { groupModelListsUnderFailingNodes } from './effects/dropped-models.js';
import { groupRefusalsUnderNeighbour } from './effects/neighbour-cooldowns.js';
import { groupCooldownUnderItsCause } from './effects/own-cooldowns.js';
import { groupSymptomsUnderProvider } from './effects/provider-effects.js';
import { attachUnsentSpecs } from './effects/unsent-specs.js';
import { mergeEqualClaims } from './equal-claims.js';
import { locatedClaims } from './located-claims.js';
import { mergeBySource } from './merge-by-source.js';
import { mergeEquallySlowChats } from './slow-chats.js';
import { blameNodesIfMysqlHasRoute } from './stale-nodes.js';
import { blameSilentNodesBehindBalancer } from './timeouts/balancer-timeouts.js';
import { mergeTimeoutsIfAllChatsAreSlow } from './timeouts/near-timeouts.js';
import { decideNodeTimeouts } from './timeouts/node-timeouts.js';
import { groupQueuedChatsUnderProvider } from './timeouts/queued-chats.js';
import { groupDelaysUnderStore } from './timeouts/stalled-store.js';
import { detachUnrelatedCooldowns } from './unrelated-cooldowns.js';
import { verifyClaims } from './verify.js';
import { preferWhatWorks } from './what-works.js';
import { blameFileForWrongAddresses } from './wrong-addresses.js';

/**
 * The claims of rules overlap, and some are wrong. A pass is one step that turns them into the findings of the report.
 * `passes.test.ts` has a recorded run that needs each pass.
 * @example MySQL hangs, so requests time out on every node. One rule blames MySQL, and another blames the nodes.
 * The pass `stalled-store` leaves only the claim against MySQL.
 */
export interface Pass {
  /** `npm run corpus -- --trace RECORD` prints this name, with the claims that the pass removes and adds. */
  readonly name: string;
  readonly run: ReviseClaims;
}

/**
 * The passes run in three stages, because each stage sees the run differently. `choose` and `locate` see the chat of a spec
 * as an ordinary call of its route, and only `correct` sees the spec itself. `choose` also lacks the test cases that would mislead
 * the rules, such as those that failed on a wrong URL path in the user's file.
 */
export type Passes = Readonly<Record<'choose' | 'locate' | 'correct', readonly Pass[]>>;

/** Reports the chats that exceeded a limit of time or cost, if no claim explains them. */
const addExceededLimits: ReviseClaims = (view, claims) => [...claims, ...claimsForExceededLimits(view, explainedBy(claims))];

/** Finds suspects for the failures that no rule explains, by comparing the failure rates of nodes, tokens, routes and providers. */
const addCorrelations: ReviseClaims = (view, claims) => {
  const attributions = attributionsOf(view, explainedBy(claims));
  return [...claims, ...locatedClaims(view, attributions)];
};

/** Turns a warning into an error if it explains the failure of a route that the cluster file declares. */
const raiseSeverityForRoutes: ReviseClaims = (view, claims) => claims.map((claim) => withSeverityOfRoutes(view, claim));

/** Reports the failed specs that no claim explains. */
const addFailedSpecs: ReviseClaims = (view, claims) => [...claims, ...claimsForSpecs(view, explainedBy(claims))];

/** The run skips the routes over a failing provider, to protect it. This reports that provider if no claim explains the skipped tests. */
const addSkippedRoutes: ReviseClaims = (view, claims) => {
  const causes = claims.map(({ finding, explains }) => ({ finding, cases: explains }));
  // `missingResults` adds the skipped tests that follow from a claim which does not list them. That is slow, and most runs skip no route,
  // so the set is passed as a function.
  const explainedIds = () => new Set([...explainedBy(claims), ...missingResults(view, causes)]);
  return [...claims, ...claimsForSkippedRoutes(view, explainedIds)];
};

/** Reports what failed although its tests passed: the tests that needed a repeat, and the chats that providers failed beside them. */
const addFlakyTests: ReviseClaims = (view, claims) => [
  ...claims,
  ...claimsForFlakyTests(view, claims),
  ...claimsForUnexplainedErrors(view, claims),
];

/** All passes, in the order in which they run. */
export const PASSES: Passes = {
  // The first stage picks among the claims of the rules, so that each failure has one explanation.
  choose: [
    { name: 'detach-cooldowns', run: detachUnrelatedCooldowns },
    { name: 'choose-causes', run: chooseCauses },
    { name: 'merge-by-source', run: mergeBySource },
    { name: 'common-cause', run: replaceWithCommonCause },
    { name: 'exceeded-limits', run: addExceededLimits },
  ],
  // The second stage explains the remaining failures by statistics.
  locate: [
    { name: 'correlations', run: addCorrelations },
    { name: 'slow-chats', run: mergeEquallySlowChats },
    { name: 'near-timeouts', run: mergeTimeoutsIfAllChatsAreSlow },
    { name: 'route-severity', run: raiseSeverityForRoutes },
  ],
  // The third stage completes the list, and then corrects it.
  correct: [
    // These account for failed specs, and for tests that were skipped or flaky.
    { name: 'attach-specs', run: attachSpecsToClaims },
    { name: 'failed-specs', run: addFailedSpecs },
    { name: 'skipped-routes', run: addSkippedRoutes },
    { name: 'flaky-tests', run: addFlakyTests },

    // These move the blame if the run does not support it. A setting that differs exactly where requests fail is proof even with
    // few requests, so `what-works` comes before the two passes that demand enough requests to rule out chance.
    { name: 'what-works', run: preferWhatWorks },
    { name: 'provider-controls', run: requireControlsForProviders },
    { name: 'spec-controls', run: requireControlsForSpecs },
    { name: 'balancer-timeouts', run: blameSilentNodesBehindBalancer },
    { name: 'stalled-store', run: groupDelaysUnderStore },
    { name: 'node-timeouts', run: decideNodeTimeouts },
    { name: 'queued-chats', run: groupQueuedChatsUnderProvider },
    { name: 'stale-nodes', run: blameNodesIfMysqlHasRoute },

    // These report one cause as one finding, together with its effects.
    { name: 'provider-effects', run: groupSymptomsUnderProvider },
    { name: 'own-cooldowns', run: groupCooldownUnderItsCause },
    { name: 'neighbour-cooldowns', run: groupRefusalsUnderNeighbour },
    { name: 'unsent-specs', run: attachUnsentSpecs },
    { name: 'merge-equal', run: mergeEqualClaims },
    { name: 'dropped-models', run: groupModelListsUnderFailingNodes },

    // These drop the claims that the run contradicts, and those against nodes that have left the cluster meanwhile.
    { name: 'verify', run: verifyClaims },
    { name: 'departed-nodes', run: withoutClaimsOnDeparted },

    // This comes last, because a wrong address in the cluster file can lead to any of the claims above.
    { name: 'wrong-addresses', run: blameFileForWrongAddresses },
  ],
};
