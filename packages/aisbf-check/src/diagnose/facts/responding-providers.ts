import type { Exchange } from '../../contracts/exchange.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { chatsOf, errorKeyOf, isProviderError, modelOfChat, reachableProvidersOf } from './chats.js';
import { commonPermanentCause, isCompleted } from './provider-calls.js';

const directChats = memoizePerObject((view: RunView) =>
  groupedBy(chatsOf(view), ({ request }) => (request.chat?.kind === 'direct' ? request.factors.provider : undefined)),
);

/** What the chats that were addressed to a provider show about it. */
interface Habits {
  readonly errors: ReadonlySet<string>;
  readonly neverCompletes: boolean;
  readonly alwaysNamesItself: boolean;
}

const habitsByProvider = memoizePerObject((view: RunView): ReadonlyMap<string, Habits> => {
  const habitsIn = (chats: readonly Exchange[]): Habits => {
    const plain = chats.filter((chat) => isCompleted(chat) && chat.request.chat?.stream !== true);
    return {
      errors: new Set(chats.filter(isProviderError).map(errorKeyOf)),
      neverCompletes: !chats.some(isCompleted) && chats.some(({ reading }) => reading.refusal === undefined),
      alwaysNamesItself: plain.length > 0 && plain.every(({ reading }) => reading.meaning.servedBy !== undefined),
    };
  };
  return new Map([...directChats(view)].map(([provider, chats]) => [provider, habitsIn(chats)]));
});

export const neverCompletes = (view: RunView, provider: string): boolean => habitsByProvider(view).get(provider)?.neverCompletes === true;

/**
 * Returns the providers that may have written the response to a chat. A completion may name its provider. If it does not, those are ruled out
 * that always name themselves or never complete. An error is that of the provider which gave it to a direct chat too, or else of those
 * against which the node counts failures.
 */
export function possibleRespondersOf(view: RunView, chat: Exchange, candidates = reachableProvidersOf(chat)): readonly string[] {
  const { servedBy, countedProviders = candidates } = chat.reading.meaning;
  if (servedBy !== undefined) return [servedBy];
  const fits = (provider: string): boolean => {
    const habits = habitsByProvider(view).get(provider);
    if (!isCompleted(chat)) return isProviderError(chat) && habits?.errors.has(errorKeyOf(chat)) === true;
    // A stream names its provider only after a failover.
    const wouldBeNamed = habits?.alwaysNamesItself === true && chat.request.chat?.stream !== true;
    return !wouldBeNamed && habits?.neverCompletes !== true;
  };
  const remaining = candidates.filter(fits);
  return remaining.length > 0 ? remaining : countedProviders;
}

const SETTING_ERRORS: readonly ReturnType<typeof commonPermanentCause>[] = ['model', 'not-found', 'credentials'];

/** True if these errors name a lasting cause, such as a wrong path, key or model, and an equal chat completed with the same provider. */
export function isRuledOutByControl(view: RunView, errors: readonly Exchange[], controls = chatsOf(view)): boolean {
  if (!SETTING_ERRORS.includes(commonPermanentCause(errors))) return false;
  const callOf = (chat: Exchange): string => `${modelOfChat(chat)} ${chat.request.chat?.stream} ${possibleRespondersOf(view, chat)}`;
  const completed = new Set(controls.filter(isCompleted).map(callOf));
  return errors.some((error) => error.reading.author === 'provider' && completed.has(callOf(error)));
}
