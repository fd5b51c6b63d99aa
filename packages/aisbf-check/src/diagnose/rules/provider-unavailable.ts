import { minBy, uniq } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { optionalPartsOf } from '../../contracts/release-limits.js';
import { saysDisabled, whyDisabled } from '../../engine/chat/disabled-providers.js';
import {
  casesOfCheck,
  dataFieldIs,
  dataString,
  dataStrings,
  directChats,
  failedWith,
  isFailedCase,
  isPassedCase,
  sameChatOnEachNode,
} from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';
import { asWarningIfSpareServes } from '../claims/declared-routes.js';
import { makeClaim } from '../claims/make-claim.js';
import { passedOverMembers } from '../facts/chat-members.js';
import { chatsOf, nodeOfChat } from '../facts/chats.js';
import { providerControlsOf } from '../facts/controls.js';
import { ownCooldownsOf } from '../facts/own-cooldowns.js';
import { directCallsToProvider, failedCallsTo, isCompleted } from '../facts/provider-calls.js';
import { casesExplainedByProvider } from '../facts/provider-effects.js';
import { type ProviderStatus, providerStatuses } from '../facts/provider-status.js';
import { remainingCauses } from '../facts/refusal-causes.js';
import { possibleRespondersOf } from '../facts/responding-providers.js';
import { routesNamingProvider, routesSurviveWithout } from '../facts/rotations.js';
import { quoteResponses } from '../phrases/quote-responses.js';
import { uncachedChatCommand } from '../phrases/safe-commands.js';
import { joinAllNames, listFact } from '../phrases/suspect-names.js';
import type { Claim, Rule } from '../rule.js';

/**
 * If the failover of a spec is the first sign of trouble, the refusals may be its cause or its effect.
 * @returns undefined if a built-in chat or a refusal came first
 */
function failoverBeforeRefusals(view: RunView, provider: string, refusals: readonly Exchange[]) {
  const isFailover = (chat: Exchange): boolean =>
    isCompleted(chat) &&
    passedOverMembers(view, chat, (member) => possibleRespondersOf(view, chat).includes(member.provider)).some(
      (member) => member.provider === provider,
    );
  const first = minBy([...refusals, ...chatsOf(view).filter(isFailover)], ({ fromMs }) => fromMs);
  if (first?.request.step === undefined || refusals.includes(first)) return undefined;
  const parts = joinAllNames(optionalPartsOf(first.request.body));
  const values = { request: parts === '' ? "the spec's request" : `a request with ${parts}`, node: nodeOfChat(first) ?? 'a node' };
  return {
    variant: parts === '' ? 'after-spec' : 'after-optional-parts',
    values,
    fact: `${values.node} failed over from ${provider} for ${values.request}, before any refusal was seen`,
  };
}

/** Returns a neighbour whose chat read no provider state under a prefix of its own. */
const neighbourThatMayShareState = (view: RunView): string | undefined =>
  casesOfCheck(view, 'prefix-isolation').find((judged) => dataFieldIs(judged, 'state', 'unknown'))?.test.part;

/** @param broken all providers that complete no chat through any node */
function claimFor(view: RunView, { provider }: ProviderStatus, broken: ReadonlySet<string>): readonly Claim[] {
  const refusals = directCallsToProvider(view, provider).filter(({ reading }) => saysDisabled(reading.meaning));
  const [first] = refusals;
  if (first === undefined) return [];
  const disabled = whyDisabled(view.ctx, first.request, first.reading.meaning, view.responses);
  const { by, facts } = disabled;
  const remaining = remainingCauses(view, provider, disabled);
  const routes = routesNamingProvider(view, provider);
  // A chat that completed on another node was not skipped because of this provider, since this provider is disabled on every node.
  const wasSkippedForOtherProvider = (judged: JudgedCase): boolean =>
    dataString(judged, 'because') === 'would-trip-cooldown' && sameChatOnEachNode(view, judged).some(isPassedCase);
  const affectedCases = casesExplainedByProvider(view, provider).filter((judged) => !wasSkippedForOtherProvider(judged));
  const failover = remaining.mayBeCooldown ? failoverBeforeRefusals(view, provider, refusals) : undefined;
  const neighbour = by === 'hand' || by === 'usage-limit' ? undefined : neighbourThatMayShareState(view);
  const claim = makeClaim('provider-unavailable', {
    finding: {
      id: 'provider-unavailable',
      variants: [by, remaining.variant, neighbour === undefined ? undefined : 'neighbour', failover?.variant],
      values: { ...failover?.values, neighbour: neighbour ?? '' },
    },
    isHarmless: routesSurviveWithout(view, provider, broken),
    suspects: [{ factor: 'provider', level: provider }],
    facts: [
      ...(failover === undefined ? [] : [failover.fact]),
      `${plural(uniq(refusals.map(nodeOfChat)).length, 'node')} refused ${provider} without calling it: ${quoteResponses(refusals)}`,
      ...facts,
      ...remaining.facts,
      ...listFact('declared routes that call it directly', routes),
    ],
    next: uncachedChatCommand(view, first.request),
    explains: affectedCases.filter((judged) => !isFailedCase(judged) || failedWith(judged, 'all-providers-failed')),
  });
  return [by === 'hand' ? claim : asWarningIfSpareServes(view, claim)];
}

/** True if a node has completed a direct chat with the provider, and has then begun to refuse it. */
function isRefusedAfterCompletion(view: RunView, provider: string): boolean {
  const calls = directCallsToProvider(view, provider);
  const followsCompletion = (refusal: Exchange): boolean =>
    calls.some((call) => isCompleted(call) && nodeOfChat(call) === nodeOfChat(refusal) && call.toMs <= refusal.fromMs);
  return calls.some((call) => saysDisabled(call.reading.meaning) && followsCompletion(call));
}

/** Proposes a finding for a provider that every node refuses to call, unless a response of this run shows how it failed. */
export const providerUnavailable: Rule = {
  id: 'provider-unavailable',
  propose(view) {
    const statuses = providerStatuses(providerControlsOf(view));
    const neverWorking = statuses.filter(({ working }) => working.length === 0);
    const broken = new Set(neverWorking.map(({ provider }) => provider));
    // A failed rotation names all its members, also those that it skipped. If one fails its direct chats, the error says nothing of the others.
    const failsDirectChats = (member: string): boolean =>
      statuses.some(({ provider, failing }) => provider === member && failing.length > 0);
    const failedMembers = directChats(view).map((chat) => dataStrings(chat, 'failedProviders'));
    const failedInRoutes = new Set(failedMembers.flat());
    const mayHaveFailedInRoutes = new Set(failedMembers.filter((members) => !members.some(failsDirectChats)).flat());
    const neverCalled = neverWorking.filter(({ provider, failing }) => failing.length === 0 && !mayHaveFailedInRoutes.has(provider));
    // Such a provider completed its control chats. Then a spec or an application started its cooldown.
    const isOwnCooldown = (provider: string): boolean => ownCooldownsOf(view).some((cooldown) => cooldown.provider === provider);
    const lost = statuses.filter(
      ({ provider, working, failing }) =>
        working.length > 0 &&
        failing.length === 0 &&
        (isOwnCooldown(provider) || isRefusedAfterCompletion(view, provider)) &&
        failedCallsTo(view, provider).every(({ reading }) => saysDisabled(reading.meaning)) &&
        !failedInRoutes.has(provider),
    );
    return [...neverCalled, ...lost].flatMap((status) => claimFor(view, status, broken));
  },
};
