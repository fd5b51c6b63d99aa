import { uniq } from 'es-toolkit';
import type { RunView } from '../../judge/run-view.js';
import { type Control, providerControlsOf } from '../facts/controls.js';
import { brokenNodes } from '../facts/node-states.js';
import { controlChatsBlameNode } from '../facts/nodes-failing-chats.js';
import { ownCooldownsOf } from '../facts/own-cooldowns.js';
import type { Claim } from '../rule.js';
import { explainedBy, hasSuspect, suspectsOf } from './claim-helpers.js';
import { isAboutRefusedProvider } from './effects/own-cooldowns.js';

/**
 * Adds the claims that lost only to a claim against another provider. The members of a rotation explain the same tests, so one claim
 * covers them all. But one provider cannot make the direct chats of another fail.
 * @param pick chooses among claims as `chosen` was chosen
 * @example `beta` is down, and `delta` rejects its key. Each explains the failed rotation over both, and both are reported.
 */
export function withHiddenProviders(
  view: RunView,
  proposed: readonly Claim[],
  chosen: readonly Claim[],
  pick: (claims: readonly Claim[]) => readonly Claim[],
): readonly Claim[] {
  if (!chosen.some((claim) => hasSuspect(claim, 'provider'))) return chosen;
  const failing = providersFailingDirectChats(view);
  const hasOwnEvidence = (claim: Claim): boolean =>
    suspectsOf(claim, 'provider').every((provider) => failing.includes(provider)) && !isAboutOwnCooldown(view, claim);
  let claims = chosen;
  for (const provider of failing) {
    const blamesIt = (claim: Claim): boolean => suspectsOf(claim, 'provider').includes(provider);
    const rivals = claims.filter((claim) => blamesIt(claim) || !hasSuspect(claim, 'provider'));
    const explainedIds = explainedBy(rivals);
    const isHidden = (claim: Claim): boolean =>
      blamesIt(claim) && hasOwnEvidence(claim) && claim.explains.some((id) => !explainedIds.has(id));
    claims = [...claims, ...pick(proposed.filter((claim) => rivals.includes(claim) || isHidden(claim))).filter(isHidden)];
  }
  return claims;
}

const isAboutOwnCooldown = (view: RunView, claim: Claim): boolean =>
  isAboutRefusedProvider(claim) && ownCooldownsOf(view).some(({ provider }) => suspectsOf(claim, 'provider').includes(provider));

const isLate = ({ outcome }: Control): boolean =>
  typeof outcome === 'object' && (outcome.code === 'no-answer' || outcome.code === 'too-slow');

/** Leaves out the failures that may have another cause: a node that reaches no provider, or a wait behind another slow provider. */
function providersFailingDirectChats(view: RunView): readonly string[] {
  const failures = providerControlsOf(view).filter(
    ({ node, outcome }) => outcome !== 'ok' && !brokenNodes(view).has(node) && !controlChatsBlameNode(view, node),
  );
  const mayHaveQueued = (failure: Control): boolean =>
    isLate(failure) && failures.some((other) => other.provider !== failure.provider && isLate(other));
  return uniq(failures.filter((failure) => !mayHaveQueued(failure)).map(({ provider }) => provider)).toSorted();
}
