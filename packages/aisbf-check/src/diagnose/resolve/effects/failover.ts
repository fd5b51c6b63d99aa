import { isEqual } from 'es-toolkit';
import type { Exchange } from '../../../contracts/exchange.js';
import { comesBefore } from '../../../contracts/route.js';
import type { JudgedCase, RunView } from '../../../judge/run-view.js';
import { rotationsOfChat } from '../../facts/chat-members.js';
import { chatsOf, isProviderError } from '../../facts/chats.js';
import { isCompleted } from '../../facts/provider-calls.js';
import { neverCompletes, possibleRespondersOf } from '../../facts/responding-providers.js';
import { failedAssertionOf } from '../../specs/wrong-replies.js';

/** True if the provider had returned an error to another chat before this chat was sent. */
export function hasFailedBefore(view: RunView, provider: string, chat: Exchange): boolean {
  // An error counts only if no other provider can have written it.
  const isErrorOfProvider = (other: Exchange): boolean => isProviderError(other) && isEqual(possibleRespondersOf(view, other), [provider]);
  const endedBeforeChat = (other: Exchange): boolean => other.toMs <= chat.fromMs;
  return chatsOf(view).some((other) => endedBeforeChat(other) && isErrorOfProvider(other));
}

/**
 * True if a test failed on the response of a fallback provider, which was called only because the preferred `provider` was failing.
 * @param chat the chat on which the test failed
 * @example A rotation gives `beta` the weight 3 and `gamma` the weight 1. After `beta` has returned an error, `gamma` responds to
 * a chat, and its answer fails the test. The result is true for `beta`.
 */
export function wasServedByFallback(view: RunView, failure: JudgedCase, chat: Exchange, provider: string): boolean {
  const didAnyProviderRespond = isCompleted(chat) || isProviderError(chat);
  if (!didAnyProviderRespond) return false;
  const isPreferredFailing = neverCompletes(view, provider) || hasFailedBefore(view, provider, chat);
  if (!isPreferredFailing) return false;

  // A spec may demand that a certain provider serves the chat. If that demand failed, it says which is preferred.
  const assertion = failedAssertionOf(view, failure);
  if (assertion?.kind === 'servedBy' || assertion?.kind === 'answeredBy') return assertion.providers.includes(provider);

  const respondingProviders = possibleRespondersOf(view, chat);
  return rotationsOfChat(view, chat).some((members) => {
    const fallbacks = members.filter((member) => respondingProviders.includes(member.provider));
    const preferred = members.filter((member) => member.provider === provider);
    return fallbacks.length > 0 && preferred.some((member) => fallbacks.every((fallback) => comesBefore(member, fallback)));
  });
}
