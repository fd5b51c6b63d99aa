import { sortBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { isIdleSpare } from '../../engine/chat/controlled-route.js';
import { ProviderGuard } from '../../engine/guard/provider-guard.js';
import { possibleTargetsOf } from '../../engine/nodes.js';
import { isUserProviderName } from '../../engine/probes/chat.js';
import type { RunView } from '../../judge/run-view.js';
import { isTimeout } from '../../model/lost-connection.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { chatsOf, isProviderError, nodeOfChat, reachableProvidersOf } from './chats.js';
import { sentExchanges } from './exchanges.js';
import { isFailureAt, ownCooldownsOf } from './own-cooldowns.js';
import { isCompleted } from './provider-calls.js';

// A node keeps its count of a provider's failures after the run, and no endpoint shows it.
// So only this run's record can tell whether a further chat, by hand or by the next run, could start a cooldown.

const serversOf = ({ ctx, responses }: RunView, { request }: Exchange): readonly string[] =>
  possibleTargetsOf(request, ctx.cluster, responses.get(request.key)?.outcome);

/** Replays the recorded chats, so that the guard has the counts with which the run ended. */
const guardAfterRun = memoizePerObject((view: RunView): ProviderGuard => {
  const guard = new ProviderGuard(view.ctx.cluster.allow.includes('harm'), (link, chat) =>
    isIdleSpare(view.ctx, view.responses, link, chat),
  );
  for (const exchange of sortBy(sentExchanges(view), ['toMs'])) {
    const { request, tookMs } = exchange;
    const outcome = view.responses.get(request.key)?.outcome;
    const isLate = tookMs > (request.chat?.lateAfterMs ?? Number.POSITIVE_INFINITY);
    if (outcome !== undefined) guard.recordOutcome(request, serversOf(view, exchange), outcome, isLate);
  }
  return guard;
});

/** True if a report may offer the request as a command. That excludes a chat that the run withheld, or would withhold now. */
export function isSafeToSendByHand(view: RunView, request: HttpRequest): boolean {
  if (request.chat === undefined) return true;
  if (view.responses.get(request.key)?.outcome.kind === 'withheld') return false;
  return guardAfterRun(view).allowsByHand(request, possibleTargetsOf(request, view.ctx.cluster));
}

/** A failed chat that a node still counts against a provider. The next run assumes a count of 0, so it would repeat that chat. */
export interface CountedFailure {
  readonly node: string;
  /** The provider is undefined if the members of the chat's route are unknown. */
  readonly provider: string | undefined;
  readonly chat: Exchange;
}

const isDirect = ({ request }: Exchange): boolean => request.chat?.kind === 'direct';

const completedDirectChatsOf = memoizePerObject((view: RunView) => chatsOf(view).filter(isDirect).filter(isCompleted));

const isDirectTimeoutOnNode = (chat: Exchange): boolean => isDirect(chat) && chat.request.to.kind === 'node' && isTimeout(chat.lost ?? '');

/** Returns the nodes on which some provider completed a direct chat and never timed out. Any other node may hang before it calls a provider. */
const nodesThatCompleteChats = memoizePerObject((view: RunView) => {
  const linkOf = (chat: Exchange): string => JSON.stringify([nodeOfChat(chat), reachableProvidersOf(chat)]);
  const hangingLinks = new Set(chatsOf(view).filter(isDirectTimeoutOnNode).map(linkOf));
  const chatsInTime = completedDirectChatsOf(view).filter((chat) => !hangingLinks.has(linkOf(chat)));
  return new Set(chatsInTime.map(nodeOfChat));
});

/**
 * Returns the providers that provably failed in this chat, or `[undefined]` for an unknown member of a route.
 * The guard assumes the worst of any error, but a warning to the user needs evidence.
 */
function failedProvidersOf(view: RunView, chat: Exchange): readonly (string | undefined)[] {
  if (isCompleted(chat)) return [];
  if (chat.request.chat?.sentinel !== undefined && isProviderError(chat)) return [undefined];
  // A node starts the count of a user's own provider at 0 on each request.
  const providers = (chat.request.chat?.providers ?? []).filter((provider) => !isUserProviderName(provider));
  if (isDirectTimeoutOnNode(chat)) return nodesThatCompleteChats(view).has(nodeOfChat(chat)) ? providers : [];
  return providers.filter((provider) => isFailureAt(provider, chat));
}

function canLeadToCooldown(view: RunView, { node, provider, chat }: CountedFailure): boolean {
  if (provider === undefined) return true;
  const completions = completedDirectChatsOf(view).filter((other) => reachableProvidersOf(other).includes(provider));
  // A further failure does no harm if the provider works on no node and is already in cooldown.
  if (completions.length === 0) return !ownCooldownsOf(view).some((cooldown) => cooldown.provider === provider);
  const wasCountReset = completions.some((completion) => nodeOfChat(completion) === node && completion.toMs > chat.toMs);
  return !wasCountReset;
}

export const countedFailuresOf = memoizePerObject((view: RunView): readonly CountedFailure[] => {
  const failures = chatsOf(view).flatMap((chat) =>
    failedProvidersOf(view, chat).flatMap((provider) => serversOf(view, chat).map((node) => ({ node, provider, chat }))),
  );
  return failures.filter((failure) => canLeadToCooldown(view, failure));
});
