import { sortBy } from 'es-toolkit';
import type { Exchange } from '../../contracts/exchange.js';
import { chatResultOf } from '../../engine/guard/chat-result.js';
import { ProviderGuard } from '../../engine/guard/provider-guard.js';
import { nodesReachedThrough } from '../../engine/nodes.js';
import { isUserProviderName } from '../../engine/probes/chat.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { chatsOf, isProviderError, nodeOfChat, reachableProvidersOf } from './chats.js';
import { sentExchanges } from './exchanges.js';
import { isFailureAt, ownCooldownsOf } from './own-cooldowns.js';
import { isCompleted } from './provider-calls.js';

// A node keeps its count of a provider's failures after the run, and no endpoint shows it. So only this run can tell what is safe next.

const possibleTargets = ({ ctx }: RunView, { to }: HttpRequest): readonly string[] =>
  to.kind === 'balancer' ? nodesReachedThrough(ctx, to) : [destinationName(to)];

function servingTargets(view: RunView, { request, http }: Exchange): readonly string[] {
  const node = http?.servedBy?.node;
  return node === undefined ? possibleTargets(view, request) : [node];
}

const guardAfterRun = memoizePerObject((view: RunView): ProviderGuard => {
  const guard = new ProviderGuard(view.ctx.cluster.allow.includes('harm'));
  for (const exchange of sortBy(sentExchanges(view), ['toMs'])) {
    const { request, http, tookMs } = exchange;
    if (http !== undefined) guard.recordResponse(destinationName(request.to));
    const outcome = view.seen.get(request.key)?.outcome;
    if (request.chat === undefined || outcome === undefined) continue;
    const isLate = tookMs > (request.chat.lateAfterMs ?? Number.POSITIVE_INFINITY);
    const result = chatResultOf(request, outcome, isLate);
    if (result !== undefined) guard.record(request, servingTargets(view, exchange), result);
  }
  return guard;
});

/** False for a chat that the run withheld, or that its guard would withhold now. */
export function isSafeToSendByHand(view: RunView, request: HttpRequest): boolean {
  if (request.chat === undefined) return true;
  if (view.seen.get(request.key)?.outcome.kind === 'withheld') return false;
  return guardAfterRun(view).allowsByHand(request, possibleTargets(view, request));
}

/** A failed chat that a node still counts against a provider. Another run would start at 0, and repeat it. */
export interface CountedFailure {
  readonly node: string;
  /** The provider is undefined if the members of the chat's route are unknown. */
  readonly provider: string | undefined;
  readonly chat: Exchange;
}

const isDirect = ({ request }: Exchange): boolean => request.chat?.kind === 'direct';

const directSuccessesOf = memoizePerObject((view: RunView) => chatsOf(view).filter(isDirect).filter(isCompleted));

const hasTimedOut = (chat: Exchange): boolean => isDirect(chat) && chat.request.to.kind === 'node' && isTimeout(chat.lost ?? '');

/** On other nodes, a chat may have timed out before it reached its provider. */
const nodesWithRespondingProvider = memoizePerObject((view: RunView) => {
  const linkOf = (chat: Exchange): string => JSON.stringify([nodeOfChat(chat), reachableProvidersOf(chat)]);
  const hangingLinks = new Set(chatsOf(view).filter(hasTimedOut).map(linkOf));
  const chatsInTime = directSuccessesOf(view).filter((chat) => !hangingLinks.has(linkOf(chat)));
  return new Set(chatsInTime.map(nodeOfChat));
});

/** The guard assumes the worst of any error. Advice to restart a node needs a sign that the provider failed. */
function failedProvidersOf(view: RunView, chat: Exchange): readonly (string | undefined)[] {
  if (isCompleted(chat)) return [];
  if (chat.request.chat?.sentinel !== undefined && isProviderError(chat)) return [undefined];
  // A node starts the count of a user's own provider at 0 on each request.
  const providers = (chat.request.chat?.providers ?? []).filter((provider) => !isUserProviderName(provider));
  if (hasTimedOut(chat)) return nodesWithRespondingProvider(view).has(nodeOfChat(chat)) ? providers : [];
  return providers.filter((provider) => isFailureAt(provider, chat));
}

function isAtRisk(view: RunView, { node, provider, chat }: CountedFailure): boolean {
  if (provider === undefined) return true;
  const successes = directSuccessesOf(view).filter((other) => reachableProvidersOf(other).includes(provider));
  // A provider that works nowhere and is in cooldown already has nothing to lose.
  if (successes.length === 0) return !ownCooldownsOf(view).some((cooldown) => cooldown.provider === provider);
  const wasCountReset = successes.some((success) => nodeOfChat(success) === node && success.toMs > chat.toMs);
  return !wasCountReset;
}

export const countedFailuresOf = memoizePerObject((view: RunView): readonly CountedFailure[] => {
  const failures = chatsOf(view).flatMap((chat) =>
    failedProvidersOf(view, chat).flatMap((provider) => servingTargets(view, chat).map((node) => ({ node, provider, chat }))),
  );
  return failures.filter((failure) => isAtRisk(view, failure));
});
