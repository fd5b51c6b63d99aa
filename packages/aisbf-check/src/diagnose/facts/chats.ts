import { isPlainObject } from 'es-toolkit';
import { isOwnRejection } from '../../contracts/error-texts.js';
import type { Exchange } from '../../contracts/exchange.js';
import { routeInPath } from '../../contracts/provider-endpoints.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { withoutInnerRoutes } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { sentExchanges } from './exchanges.js';
import { isCompleted } from './provider-calls.js';
import { errorTextOf } from './stated-error.js';

// A chat is a request for a completion, which a node passes on to an AI provider. An `Exchange` is one request with its response (`http`)
// or else its connection error (`lost`). Its `reading` says which component produced the response (`author`), and what it means.

/** Returns the chats that were sent to this cluster, and not to a `neighbour`, which is another cluster such as staging. */
export const chatsOf = memoizePerObject((view: RunView): readonly Exchange[] =>
  sentExchanges(view).filter(({ request }) => request.chat !== undefined && request.to.kind !== 'neighbour'),
);

const chatsByKey = memoizePerObject((view: RunView) => new Map(chatsOf(view).map((chat) => [chat.request.key, chat])));

/** Returns the chat that decided a test case, whether or not it got a response. A result cites the deciding request first. */
export function decisiveChat(view: RunView, { result }: JudgedCase): Exchange | undefined {
  const [decidingKey = ''] = result.evidence;
  return chatsByKey(view).get(decidingKey);
}

/** Returns the node that got the chat, or undefined if it went through a balancer that does not name the node. */
export const nodeOfChat = ({ path }: Exchange): string | undefined => path.find(({ kind }) => kind === 'node')?.id;

export const isStream = ({ request }: Exchange): boolean => request.chat?.stream === true;

export const modelInBodyOf = ({ request: { body } }: Exchange): string | undefined =>
  isPlainObject(body) && typeof body['model'] === 'string' ? body['model'] : undefined;

/** Returns the route that a chat calls, which its path may name in part. */
export function modelOfChat(chat: Exchange): string | undefined {
  const model = modelInBodyOf(chat);
  return model && (routeInPath(chat.request.path, model)?.route ?? model);
}

/** Returns the provider that a chat names, or else every provider that its route may choose. The list is empty if they are unknown. */
export function reachableProvidersOf({ request: { factors, chat } }: Exchange): readonly string[] {
  if (factors.provider !== undefined) return [factors.provider];
  // A request can record the same list in two places: for the diagnosis, and for the guard against harmful chats.
  return withoutInnerRoutes(factors.candidates ?? chat?.providers ?? []);
}

/**
 * True if a streamed chat got status 200 and a complete but empty body. A node responds so if its provider sent something other than a
 * stream. A proxy that cuts streams looks different: it leaves their beginning.
 */
export function isEmptyStream({ request, http }: Exchange): boolean {
  if (request.chat?.stream !== true || http?.status !== 200) return false;
  return http.body === '' && http.incomplete !== true;
}

/** True if the node passed on a provider's failure, as an error or as an empty stream. */
export function isProviderError(chat: Exchange): boolean {
  const passesOnError = chat.reading.author === 'provider' && !isCompleted(chat);
  return passesOnError || isEmptyStream(chat);
}

/**
 * True if a node passed on a provider's error for this test. Each chat may go to another member, so such an error is no evidence against
 * the balancer. A stream that is only cut or malformed does not count, because a balancer can do that too.
 */
export function quotesProvider(view: RunView, judged: JudgedCase): boolean {
  const chat = decisiveChat(view, judged);
  if (chat?.http === undefined || chat.reading.author !== 'provider' || isCompleted(chat)) return false;
  return chat.http.status >= 400 || quotedStatusIn(chat.reading.meaning.detail) > 0;
}

/**
 * True if a node wrote the response itself, although it looks like a provider's. That happens when the node splits a long request into
 * several calls and joins their completions, and when it reports its own rejection in the form of a provider's error (`400: REASON`).
 */
export function isWrittenByNode({ reading: { meaning } }: Exchange): boolean {
  const isJoinedFromSeveralCalls = meaning.joinedParts !== undefined;
  return isJoinedFromSeveralCalls || isOwnRejection(meaning);
}

/**
 * True if the chat failed, and a provider cannot be ruled out as the cause.
 *
 * @example
 * It is true for a timeout and for `500 "Error code: 429 - ..."`, and false for `403 "Invalid authentication token"`.
 */
export function mayHaveFailedAtProvider(chat: Exchange): boolean {
  // The error `observer` means that the machine that runs this tool failed to send the request.
  if (chat.http === undefined) return chat.lost !== 'observer';
  if (isWrittenByNode(chat)) return false;
  if (isProviderError(chat)) return true;
  // Other errors leave it open, such as the 504 of a proxy that gave up while the node may have been waiting for a provider.
  const mayHaveCalledProvider = chat.reading.meaning.reachedProvider;
  return mayHaveCalledProvider && !isCompleted(chat);
}

/** Matches the numbers that vary from one occurrence of an error to the next, such as `1767225600` or `1.52`, but no HTTP status. */
const VARYING_NUMBERS = /\d{4,}|\d+\.\d+/g;

/**
 * Returns a key that is equal for chats with the same error. Without a response, the key is the class of the error, such as `reset`.
 *
 * @example
 * "Retry in 1.52s" and "Retry in 0.8s" have the same key. "Error code: 429" and "Error code: 503" do not.
 */
export const errorKeyOf = (chat: Exchange): string => chat.lost ?? errorTextOf(chat).replaceAll(VARYING_NUMBERS, '');
