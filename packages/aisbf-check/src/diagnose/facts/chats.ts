import { isPlainObject } from 'es-toolkit';
import { isOwnRejection } from '../../contracts/error-texts.js';
import type { Exchange } from '../../contracts/exchange.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { sentExchanges } from './exchanges.js';
import { isCompleted } from './provider-calls.js';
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
export const isWrittenByNode = ({ reading: { meaning } }: Exchange): boolean =>
  meaning.joinedParts !== undefined || isOwnRejection(meaning);

export function mayHaveFailedAtProvider(call: Exchange): boolean {
  // The error `observer` means that this machine failed to send the request.
  if (call.http === undefined) return call.lost !== 'observer';
  if (isWrittenByNode(call)) return false;
  return isProviderError(call) || (call.reading.meaning.reachedProvider && !isCompleted(call));
}

/** Errors are the same if they differ only in numbers, such as times and ids. */
export const errorKeyOf = (chat: Exchange): string => chat.lost ?? errorTextOf(chat).replaceAll(/\d{4,}|\d+\.\d+/g, '');

export const reachableProvidersOf = ({ request: { factors, chat } }: Exchange): readonly string[] =>
  factors.provider === undefined ? (factors.candidates ?? chat?.providers ?? []) : [factors.provider];
