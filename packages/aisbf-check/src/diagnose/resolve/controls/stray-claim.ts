import { casesWithIds, probedNodesOf } from '../../../judge/result-queries.js';
import type { RunView } from '../../../judge/run-view.js';
import { makeClaim } from '../../claims/make-claim.js';
import type { StrayError } from '../../facts/stray-errors.js';
import { nodeSuspect, providerSuspect } from '../../facts/suspects.js';
import type { Claim } from '../../rule.js';
import { explainedBy, failuresOf, replacing, suspectsOf } from '../claim-helpers.js';

const ABOUT_FAILED_CALLS: readonly string[] = ['node-cannot-reach-provider', 'provider-intermittent', 'provider-probe-fails'];

/**
 * Replaces the claims that rest on one stray error with a warning. Passes through other nodes cannot single out the node, because the run
 * stopped calling the provider there after that error.
 */
export function warnOfStrayError(view: RunView, claims: readonly Claim[], { provider, node, chat }: StrayError): readonly Claim[] {
  const former = claims.filter(
    (claim) =>
      ABOUT_FAILED_CALLS.includes(claim.finding.id) &&
      suspectsOf(claim, 'provider').includes(provider) &&
      suspectsOf(claim, 'node').every((suspect) => suspect === node) &&
      failuresOf(view, claim).every(({ result }) => result.evidence.includes(chat.request.key)),
  );
  const refinement = probedNodesOf(view).length === 1 ? 'only-node' : undefined;
  const warning = makeClaim('controls', {
    finding: { id: 'provider-intermittent', variant: 'one-sample', refinement, values: { node, provider } },
    suspects: [providerSuspect(provider)],
    facts: [`this is one sample, which cannot tell a stray error from a lasting one on ${node}`],
    explains: casesWithIds(view, [...explainedBy(former)]),
    attribution: 'ambiguous',
    rivals: [[nodeSuspect(node), providerSuspect(provider)]],
    comparedWith: 'same-checks',
  });
  return replacing(claims, former, warning);
}
