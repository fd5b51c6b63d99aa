import { isEqual, isSubsetWith } from 'es-toolkit';
import type { Member } from '../../../contracts/contract.js';
import type { Exchange } from '../../../contracts/exchange.js';
import { casesWithIds, failsWith, isFailedCase, plural, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { rotationsOfChat } from '../../facts/chat-members.js';
import {
  chatsOf,
  decisiveChat,
  errorKeyOf,
  isEmptyStream,
  isProviderError,
  mayHaveFailedAtProvider,
  nodeOfChat,
  reachableProvidersOf,
} from '../../facts/chats.js';
import { providerControlsOf } from '../../facts/controls.js';
import { disabledInMysql } from '../../facts/disabled-in-mysql.js';
import { isCooldownRefusalOf, type OwnCooldown, ownCooldownsOf } from '../../facts/own-cooldowns.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { providerStatuses } from '../../facts/provider-status.js';
import { neverCompletes, possibleRespondersOf } from '../../facts/responding-providers.js';
import { isBareServerError } from '../../facts/stated-error.js';
import { isAttributed } from '../../locate/cases/attributed-claim.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { mayChangeResponses } from '../../specs/explained-tests.js';
import { isSpecClaim } from '../../specs/spec-claims.js';
import { failedAssertionOf } from '../../specs/wrong-replies.js';
import { absorbing, failuresOf, type PassFunction, replacing, suspectsOf, withFacts } from '../claim-helpers.js';
import { attachUnsentSpecs } from './unsent-specs.js';

const hasFailedBefore = (view: RunView, provider: string, chat: Exchange): boolean =>
  chatsOf(view).some(
    (other) => other.toMs <= chat.fromMs && isProviderError(other) && possibleRespondersOf(view, other).join() === provider,
  );

/** True if a spare gave the wrong answer or the error, in place of a member that the route or the spec prefers and that has failed. */
function wasAnsweredBySpare(view: RunView, failure: JudgedCase, chat: Exchange, provider: string): boolean {
  if (!isCompleted(chat) && !isProviderError(chat)) return false;
  if (!neverCompletes(view, provider) && !hasFailedBefore(view, provider, chat)) return false;
  const expected = failedAssertionOf(view, failure);
  if (expected?.kind === 'servedBy' || expected?.kind === 'answeredBy') return expected.providers.includes(provider);
  const spares = possibleRespondersOf(view, chat);
  const weightIn = (members: readonly Member[], providers: readonly string[]): number =>
    Math.max(...members.filter((member) => providers.includes(member.provider)).map(({ weight = 1 }) => weight));
  return rotationsOfChat(view, chat).some(
    (members) => Number.isFinite(weightIn(members, spares)) && weightIn(members, [provider]) > weightIn(members, spares),
  );
}

const hasNoSuspect = ({ finding }: Claim): boolean => finding.culprits.every(({ factor }) => factor === 'spec');

type Link = 'same-error' | 'spare' | 'crash' | 'cooldown';

/** Says how a failure follows from a claim against a provider, if it does. */
function linkTo(view: RunView, cause: Claim, effect: Claim, failure: JudgedCase): Link | undefined {
  const chat = decisiveChat(view, failure);
  const nodes = suspectsOf(cause, 'node');
  const isOnSuspects = (one: Exchange): boolean => nodes.length === 0 || nodes.includes(nodeOfChat(one) ?? nodes[0] ?? '');
  if (chat === undefined || !isOnSuspects(chat)) return undefined;
  const providers = suspectsOf(cause, 'provider').filter((provider) => reachableProvidersOf(chat).includes(provider));
  const { skippedProviders = [] } = chat.reading.meaning;
  const isCoolingDown = (provider: string): boolean => providers.includes(provider) && hasFailedBefore(view, provider, chat);
  if (skippedProviders.length > 0 && skippedProviders.every(isCoolingDown)) return 'cooldown';
  // An error that only a spec gets explains no other failure, apart from the cooldown that it began.
  if (isSpecClaim(cause)) return undefined;
  if (providers.some((provider) => wasAnsweredBySpare(view, failure, chat, provider))) return 'spare';
  const effectKeys = new Set(casesWithIds(view, effect.explains).flatMap(({ verdict }) => verdict.evidence.slice(0, 1)));
  const errors = chatsOf(view).filter(
    (other) =>
      !effectKeys.has(other.request.key) &&
      providers.includes(other.request.factors.provider ?? '') &&
      mayHaveFailedAtProvider(other) &&
      isOnSuspects(other),
  );
  if (mayHaveFailedAtProvider(chat) && errors.some((error) => errorKeyOf(error) === errorKeyOf(chat))) return 'same-error';
  // A node does not report every error of a provider: not one of the model that selects the route, and not one within a stream.
  const saysNothing = isEmptyStream(chat) || (isBareServerError(chat) && chat.request.chat?.kind !== 'direct');
  return saysNothing && errors.length > 0 && hasNoSuspect(effect) ? 'crash' : undefined;
}

function factsOf(view: RunView, cause: Claim, failuresBy: (link: Link) => readonly JudgedCase[]): readonly string[] {
  const providers = joinAllNames(suspectsOf(cause, 'provider'));
  const spareFacts = failuresBy('spare').flatMap((failure) => {
    const chat = decisiveChat(view, failure);
    const subject = failure.cell.route ?? `spec "${failure.cell.part}"`;
    return chat === undefined
      ? []
      : `${subject} fails on the response from ${possibleRespondersOf(view, chat).join(' or ')}, which took over from ${providers}`;
  });
  const crashes = failuresBy('crash').length;
  const crashFacts = crashes === 0 ? [] : [`${plural(crashes, 'more chat')} that may reach ${providers} failed without giving a reason`];
  const refused = failuresBy('cooldown').length;
  const cooldownFacts = refused === 0 ? [] : [`${plural(refused, 'later chat')} failed because nodes then skipped ${providers}`];
  return unique([...spareFacts, ...crashFacts, ...cooldownFacts]);
}

function withCauseOf(view: RunView, claims: readonly Claim[], effect: Claim): readonly Claim[] {
  const failures = casesWithIds(view, effect.explains).filter(isFailedCase);
  if (failures.length === 0 || !claims.includes(effect)) return claims;
  const cause = claims.find(
    (claim) =>
      claim !== effect &&
      suspectsOf(claim, 'provider').length > 0 &&
      failures.every((failure) => linkTo(view, claim, effect, failure) !== undefined),
  );
  if (cause === undefined) return claims;
  const facts = factsOf(view, cause, (link) => failures.filter((failure) => linkTo(view, cause, effect, failure) === link));
  return replacing(claims, [cause, effect], withFacts(absorbing(cause, [effect]), ...facts));
}

const isAboutRefusals = ({ finding }: Claim): boolean => finding.id === 'node-disabled-provider' || finding.id === 'provider-unavailable';

/** Returns the cooldowns of the run's own making that account for all that a claim shows. */
function ownCooldownsBehind(view: RunView, claim: Claim): readonly OwnCooldown[] {
  const cooldowns = ownCooldownsOf(view);
  if (isAboutRefusals(claim)) return cooldowns.filter(({ provider }) => suspectsOf(claim, 'provider').includes(provider));
  const failures = cooldowns.length === 0 ? [] : casesWithIds(view, claim.explains).filter(isFailedCase);
  const byFailure = failures.map((failure) => {
    const chat = decisiveChat(view, failure);
    if (chat === undefined) return [];
    return cooldowns.filter(
      ({ provider, fromMs }) =>
        fromMs < chat.toMs && (isCooldownRefusalOf(provider, chat) || wasAnsweredBySpare(view, failure, chat, provider)),
    );
  });
  return byFailure.every(({ length }) => length > 0) ? byFailure.flat() : [];
}

/** True if the claim is about the node, the provider or the link at which the run's chat failed. */
function isFirstCause(claim: Claim, { node = '', provider }: OwnCooldown): boolean {
  const [nodes, providers] = [suspectsOf(claim, 'node'), suspectsOf(claim, 'provider')];
  if (isAboutRefusals(claim) || isSpecClaim(claim) || nodes.length + providers.length === 0) return false;
  return (nodes.length === 0 || nodes.includes(node)) && (providers.length === 0 || providers.includes(provider));
}

/** Nodes share a cooldown, so its effects on any node go under its first cause. */
function withFirstCauseOf(view: RunView, claims: readonly Claim[], effect: Claim): readonly Claim[] {
  const cooldowns = claims.includes(effect) ? ownCooldownsBehind(view, effect) : [];
  const causes = claims.filter((claim) => cooldowns.some((cooldown) => isFirstCause(claim, cooldown)));
  const [cause] = causes;
  if (cause === undefined || causes.includes(effect)) return claims;
  return replacing(
    claims,
    [cause, effect],
    withFacts(absorbing(cause, [effect]), 'later chats ran into the cooldown that this failure started'),
  );
}

/** A neighbour that writes under our prefix can disable a provider here, unless a call of this run or a row in our MySQL did. */
function withNeighbourAsCause(view: RunView, claims: readonly Claim[], effect: Claim): readonly Claim[] {
  const providers = suspectsOf(effect, 'provider');
  const cause = claims.find(
    (claim) => isAboutRefusals(effect) && failuresOf(view, claim).some(failsWith('state-in-ours', 'writes-into-ours')),
  );
  if (cause === undefined || !claims.includes(effect)) return claims;
  const hasOwnReason = providerStatuses(providerControlsOf(view)).some(
    ({ provider, failing }) => providers.includes(provider) && (failing.length > 0 || disabledInMysql(view).includes(provider)),
  );
  const fact = `our nodes refuse to call ${joinAllNames(providers)}, although none of the calls in this run failed there`;
  return hasOwnReason ? claims : replacing(claims, [cause, effect], withFacts(absorbing(cause, [effect]), fact));
}

/** A correlation that cannot tell its suspects apart goes under a finding that blames one of them. */
function withKnownAlternative(view: RunView, claims: readonly Claim[], effect: Claim): readonly Claim[] {
  const { culprits, rivals } = effect.finding;
  if (!isAttributed(effect) || rivals.length === 0 || !claims.includes(effect)) return claims;
  const cause = claims.find(
    (claim) =>
      !isAttributed(claim) &&
      claim.finding.severity !== 'warning' &&
      mayChangeResponses(failuresOf(view, claim)) &&
      [culprits, ...rivals].some((suspects) => isSubsetWith(claim.finding.culprits, suspects, isEqual)),
  );
  return cause === undefined ? claims : replacing(claims, [cause, effect], absorbing(cause, [effect]));
}

/** A claim that only says what fails goes under the claim against the provider that makes it fail. */
const absorbProviderEffects: PassFunction = (view, claims) =>
  claims
    .filter(
      (claim) =>
        isSpecClaim(claim) ||
        claim.finding.id === 'route-expectation-fails' ||
        (isAttributed(claim) && suspectsOf(claim, 'provider').length === 0),
    )
    .reduce((all, effect) => withCauseOf(view, all, effect), claims);

export const absorbEffects: PassFunction = (view, claims) =>
  attachUnsentSpecs(
    view,
    [withFirstCauseOf, withNeighbourAsCause, withKnownAlternative].reduce(
      (before, absorb) => before.reduce((all, effect) => absorb(view, all, effect), before),
      absorbProviderEffects(view, claims),
    ),
  );
