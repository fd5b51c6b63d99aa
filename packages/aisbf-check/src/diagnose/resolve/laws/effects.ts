import type { Member } from '../../../contracts/contract.js';
import type { Exchange } from '../../../contracts/exchange.js';
import { casesWithIds, isFailedCase, plural, unique } from '../../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import {
  answerersOf,
  chatsOf,
  decisiveChat,
  errorKeyOf,
  isEmptyStream,
  isProviderError,
  mayHaveFailedAtProvider,
  neverCompletes,
  nodeOfChat,
  reachableBy,
} from '../../facts/answerers.js';
import { rotationsOfChat } from '../../facts/chat-members.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { isBareServerError } from '../../facts/stated-error.js';
import { isAttributed } from '../../locate/cases/attributed-claim.js';
import { errorResponseFacts } from '../../phrases/quote-responses.js';
import { joinAllNames } from '../../phrases/suspect-names.js';
import type { Claim } from '../../rule.js';
import { failedAssertionOf } from '../../specs/equal-requests.js';
import { isSpecClaim } from '../../specs/spec-claims.js';
import { absorbing, type Law, replacing, suspectsOf, withFacts } from './law.js';

const hasFailedBefore = (view: RunView, provider: string, chat: Exchange): boolean =>
  chatsOf(view).some((other) => other.toMs <= chat.fromMs && isProviderError(other) && answerersOf(view, other).join() === provider);

/** True if a spare gave the wrong answer or the error, in place of a member that the route or the spec prefers and that has failed. */
function wasAnsweredBySpare(view: RunView, failure: JudgedCase, chat: Exchange, provider: string): boolean {
  if (!isCompleted(chat) && !isProviderError(chat)) return false;
  if (!neverCompletes(view, provider) && !hasFailedBefore(view, provider, chat)) return false;
  const expected = failedAssertionOf(view, failure);
  if (expected?.kind === 'servedBy' || expected?.kind === 'answeredBy') return expected.providers.includes(provider);
  const spares = answerersOf(view, chat);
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
  const providers = suspectsOf(cause, 'provider').filter((provider) => reachableBy(chat).includes(provider));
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
      : `${subject} fails on the response from ${answerersOf(view, chat).join(' or ')}, which stood in for ${providers}`;
  });
  const crashes = failuresBy('crash');
  const crashFacts = errorResponseFacts(view, crashes).map(
    (fact) => `${plural(crashes.length, 'more chat')} that may reach ${providers} failed; ${fact}`,
  );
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

/** A claim that only says what fails goes under the claim against the provider that makes it fail. */
export const absorbEffects: Law = (view, claims) =>
  claims
    .filter(
      (claim) =>
        isSpecClaim(claim) ||
        claim.finding.id === 'route-expectation-fails' ||
        (isAttributed(claim) && suspectsOf(claim, 'provider').length === 0),
    )
    .reduce((all, effect) => withCauseOf(view, all, effect), claims);
