import { isPlainObject } from 'es-toolkit';
import { isOwnRejection } from '../../contracts/error-texts.js';
import type { Exchange } from '../../contracts/exchange.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { sentExchanges } from './expected-status.js';
import { commonPermanentCause, isCompleted } from './provider-calls.js';
import { errorTextOf } from './stated-error.js';

/** Returns the chats that were sent to this cluster, those of specs included. */
export const chatsOf = memoizePerObject((view: RunView): readonly Exchange[] =>
  sentExchanges(view).filter(({ request }) => request.chat !== undefined && request.to.kind !== 'neighbour'),
);

const chatsByKey = memoizePerObject((view: RunView) => new Map(chatsOf(view).map((chat) => [chat.request.key, chat])));

/** Returns the chat that decided a test case, whether or not it got a response. */
export const decisiveChat = (view: RunView, { verdict }: JudgedCase): Exchange | undefined =>
  chatsByKey(view).get(verdict.evidence[0] ?? '');

export const nodeOfChat = ({ path }: Exchange): string | undefined => path.find(({ kind }) => kind === 'node')?.id;

export const modelOfChat = ({ request: { body } }: Exchange): string | undefined =>
  isPlainObject(body) && typeof body['model'] === 'string' ? body['model'] : undefined;

/** A node ends a stream without a word if its provider sent something else than a stream. A proxy that cuts streams leaves their beginning. */
export const isEmptyStream = ({ request, http }: Exchange): boolean =>
  request.chat?.stream === true && http?.status === 200 && http.incomplete !== true && http.body === '';

export const isProviderError = (chat: Exchange): boolean =>
  (chat.reading.author === 'provider' && !isCompleted(chat)) || isEmptyStream(chat);

/** True if a node wrote the response itself, although it looks like the answer or the error of a provider. */
export const isComposed = ({ reading: { meaning } }: Exchange): boolean => meaning.joinedParts !== undefined || isOwnRejection(meaning);

export function mayHaveFailedAtProvider(call: Exchange): boolean {
  // The error `observer` means that this machine failed to send the request.
  if (call.http === undefined) return call.lost !== 'observer';
  if (isComposed(call)) return false;
  return isProviderError(call) || (call.reading.meaning.reachedProvider && !isCompleted(call));
}

/** Errors are the same if they differ only in numbers, such as times and ids. */
export const errorKeyOf = (chat: Exchange): string => chat.lost ?? errorTextOf(chat).replaceAll(/\d{4,}|\d+\.\d+/g, '');

export const reachableBy = ({ request: { factors, chat } }: Exchange): readonly string[] =>
  factors.provider === undefined ? (factors.candidates ?? chat?.providers ?? []) : [factors.provider];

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
export function answerersOf(view: RunView, chat: Exchange, candidates = reachableBy(chat)): readonly string[] {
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
  const callOf = (chat: Exchange): string => `${modelOfChat(chat)} ${chat.request.chat?.stream} ${answerersOf(view, chat)}`;
  const completed = new Set(controls.filter(isCompleted).map(callOf));
  return errors.some((error) => error.reading.author === 'provider' && completed.has(callOf(error)));
}
