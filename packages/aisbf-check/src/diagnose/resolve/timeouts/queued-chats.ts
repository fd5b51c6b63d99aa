import { intersection } from 'es-toolkit';
import type { Exchange } from '../../../contracts/exchange.js';
import type { RunView } from '../../../judge/run-view.js';
import { decisiveChat, nodeOfChat, reachableProvidersOf } from '../../facts/chats.js';
import { sentExchanges } from '../../facts/exchanges.js';
import type { Claim } from '../../rule.js';
import { claimByClaim, failuresOf, groupUnderCause, suspectsOf, suspectsOnly } from '../claim-helpers.js';
import { failedChatsToSuspects, timedOutRequests } from './timed-out-requests.js';

/**
 * Blames a hanging provider for the chats that were queued behind a call to it. An AISBF node goes on waiting for a provider after its
 * client has given up, and serves nothing else meanwhile. A chat that times out then says nothing about its own provider.
 * @example A chat with `alpha` times out on `aisbf-1`. The node responds to nothing more, and the next chat, with `beta`, times out too.
 * The claim against `beta` becomes part of the claim against `alpha`.
 */
export const groupQueuedChatsUnderProvider = claimByClaim((view, claims, claim) => {
  // A queued chat can be mistaken for a fault of its provider, or of its spec.
  const mayBeMistaken = suspectsOnly(claim, 'provider') || suspectsOnly(claim, 'spec');
  if (!mayBeMistaken) return claims;
  const chatsOfFailures = failuresOf(view, claim).map((failure) => decisiveChat(view, failure));
  const chats = [...chatsOfFailures, ...failedChatsToSuspects(view, claim)];
  if (chats.length === 0 || !chats.every(isChatWithoutResponse)) return claims;
  const didBlockAllChats = (other: Claim): boolean => chats.every((chat) => wasQueuedBehind(view, chat, suspectsOf(other, 'provider')));
  const cause = claims.find((other) => other !== claim && didBlockAllChats(other));
  if (cause === undefined) return claims;
  return groupUnderCause(claims, cause, [claim], 'other chats timed out on a node that had not responded since one of these calls');
});

/** The argument is undefined for a test that failed on another request than a chat. `lost` says why no response came. */
const isChatWithoutResponse = (chat: Exchange | undefined): chat is Exchange => chat?.lost !== undefined;

/** True if the chat timed out on a node that had sent no response since an earlier chat with one of these providers timed out there. */
function wasQueuedBehind(view: RunView, chat: Exchange, providers: readonly string[]): boolean {
  const node = nodeOfChat(chat);
  // A chat that may call one of these providers itself needs no queue to explain its time-out.
  const mayCallThoseProviders = intersection(reachableProvidersOf(chat), providers).length > 0;
  if (node === undefined || mayCallThoseProviders) return false;
  const requestsToNode = sentExchanges(view).filter((sent) => nodeOfChat(sent) === node);
  const timeouts = intersection(requestsToNode, timedOutRequests(view));
  if (!timeouts.includes(chat)) return false;

  // A request was sent at `fromMs`, and ended at `toMs`. It has `http` only if it got a response.
  const responsesUntilTimeout = requestsToNode.filter(({ http, toMs }) => http !== undefined && toMs < chat.toMs);
  const hasRespondedSince = (sinceMs: number): boolean => responsesUntilTimeout.some(({ toMs }) => toMs > sinceMs);
  return timeouts
    .filter(({ request }) => providers.includes(request.factors.provider ?? ''))
    .some((blocker) => blocker.toMs <= chat.fromMs && !hasRespondedSince(blocker.toMs));
}
