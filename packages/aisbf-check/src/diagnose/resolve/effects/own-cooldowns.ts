import { difference } from 'es-toolkit';
import { casesWithIds, isFailedCase } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { decisiveChat } from '../../facts/chats.js';
import { isCooldownRefusalOf, type OwnCooldown, ownCooldownsOf } from '../../facts/own-cooldowns.js';
import { failedCallsTo } from '../../facts/provider-calls.js';
import type { Claim } from '../../rule.js';
import { isSpecClaim } from '../../specs/spec-claims.js';
import { claimByClaim, groupUnderCause, hasSuspect, suspectsOf } from '../claim-helpers.js';
import { wasServedByFallback } from './failover.js';

/**
 * Reports the effects of a cooldown as part of the fault that started it.
 * The nodes share that state, so a fault of one node makes all nodes refuse the provider.
 * @example Every chat fails on `aisbf-3`, and the run's own chats there start a cooldown of `beta`. Then `aisbf-2` refuses the routes that
 * need `beta`. The claim against `aisbf-2` becomes part of the claim against `aisbf-3`.
 */
export const groupCooldownUnderItsCause = claimByClaim((view, claims, claim) => {
  const cooldowns = cooldownsThatExplain(view, claim);
  const isCause = (candidate: Claim): boolean => cooldowns.some((cooldown) => explainsStartOf(candidate, cooldown));
  // A claim that explains the start of the cooldown is no effect of it.
  if (isCause(claim)) return claims;
  const cause = claims.find(isCause);
  if (cause === undefined || isAboutOtherFailingProvider(view, claim, cause)) return claims;
  return groupUnderCause(claims, cause, [claim], 'later chats ran into the cooldown that this failure started');
});

/** The cooldown of one provider does not explain the errors that another provider returns to its own direct chats. */
function isAboutOtherFailingProvider(view: RunView, claim: Claim, cause: Claim): boolean {
  if (isAboutRefusedProvider(claim) || isSpecClaim(claim) || !hasSuspect(cause, 'provider')) return false;
  const otherProviders = difference(suspectsOf(claim, 'provider'), suspectsOf(cause, 'provider'));
  return otherProviders.some((provider) => failedCallsTo(view, provider).length > 0);
}

/** True if the claim says that some or all nodes refuse to call a provider. */
export const isAboutRefusedProvider = ({ finding }: Claim): boolean =>
  finding.id === 'node-disabled-provider' || finding.id === 'provider-unavailable';

/** Returns the cooldowns that this run started and that explain the claim. Returns none if they leave one of its failures unexplained. */
function cooldownsThatExplain(view: RunView, claim: Claim): readonly OwnCooldown[] {
  const cooldowns = ownCooldownsOf(view);
  if (cooldowns.length === 0) return [];
  // A claim that nodes refuse a provider names that provider, so its failures need not be examined one by one.
  if (isAboutRefusedProvider(claim)) return cooldowns.filter(({ provider }) => suspectsOf(claim, 'provider').includes(provider));
  const failures = casesWithIds(view, claim.explains).filter(isFailedCase);
  const cooldownsByFailure = failures.map((failure) => cooldowns.filter((cooldown) => failedBecauseOf(view, failure, cooldown)));
  return cooldownsByFailure.every(({ length }) => length > 0) ? cooldownsByFailure.flat() : [];
}

/** True if the test's chat ended after the cooldown began, and was refused or served by a fallback provider. */
function failedBecauseOf(view: RunView, failure: JudgedCase, { provider, fromMs: cooldownStartMs }: OwnCooldown): boolean {
  const chat = decisiveChat(view, failure);
  if (chat === undefined || chat.toMs <= cooldownStartMs) return false;
  return isCooldownRefusalOf(provider, chat) || wasServedByFallback(view, failure, chat, provider);
}

/** True if the claim blames the node or the provider of the chat that started the cooldown, or the link between the two. */
function explainsStartOf(claim: Claim, { node = '', provider }: OwnCooldown): boolean {
  // A refusal or a failed spec is a symptom, even if it names that node or provider.
  if (isAboutRefusedProvider(claim) || isSpecClaim(claim)) return false;
  const suspectedNodes = suspectsOf(claim, 'node');
  const suspectedProviders = suspectsOf(claim, 'provider');
  if (suspectedNodes.length === 0 && suspectedProviders.length === 0) return false;
  // A claim that names no node fits any node, and likewise for providers.
  const fitsNode = suspectedNodes.length === 0 || suspectedNodes.includes(node);
  const fitsProvider = suspectedProviders.length === 0 || suspectedProviders.includes(provider);
  return fitsNode && fitsProvider;
}
