import { casesWithIds, isFailedCase, isPassedCase, probedNodesOf } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { providerControlsOf } from '../facts/controls.js';
import { hasSuspect, suspectsOf } from '../resolve/claim-helpers.js';
import type { Claim } from '../rule.js';

function passesOfSameChecks(view: RunView, failures: readonly JudgedCase[]): readonly JudgedCase[] {
  const checks = new Set(failures.map(({ test }) => test.check));
  return view.cases.filter((judged) => isPassedCase(judged) && checks.has(judged.test.check));
}

/** Returns the nodes on which the run saw what the title says. For the balancer, that is a test that passes directly. */
function witnessesOf(view: RunView, claim: Claim, failures: readonly JudgedCase[]) {
  if (hasSuspect(claim, 'entry')) return passesOfSameChecks(view, failures).map(({ test }) => test.node);
  const providers = suspectsOf(claim, 'provider');
  const failingNodes = failures.map(({ test }) => test.node);
  if (providers.length === 0) return failingNodes;
  const isAboutRefusals = claim.finding.id === 'provider-unavailable';
  // A node that refused a provider for a cooldown did not call it, and so shows nothing about its error.
  const controls = providerControlsOf(view).filter(
    ({ provider, outcome }) => providers.includes(provider) && outcome !== 'ok' && (outcome === 'cooldown') === isAboutRefusals,
  );
  return controls.length > 0 ? controls.map(({ node }) => node) : failingNodes;
}

/** A rule may generalize from the nodes and tests that gave a result. This keeps its title from saying "every" for fewer than all. */
export function withObservedExtent(view: RunView, claim: Claim): Claim {
  const { wording } = claim;
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  if (wording.id === 'everything-fails' && passesOfSameChecks(view, failures).length > 0)
    return { ...claim, wording: { ...wording, variants: ['some-pass', ...wording.variants] } };
  const witnesses = new Set(witnessesOf(view, claim, failures));
  const onlyOn = probedNodesOf(view).filter((node) => witnesses.has(node));
  const isPartial = onlyOn.length > 0 && onlyOn.length < probedNodesOf(view).length;
  return isPartial ? { ...claim, wording: { ...wording, onlyOn } } : claim;
}
