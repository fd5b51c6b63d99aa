import { difference } from 'es-toolkit';
import type { ChatMeaning } from '../../contracts/contract.js';
import { isDenial, isRateLimitError, isRejection, rejectsAnyChat } from '../../contracts/failure-counts.js';
import { interpretResponse } from '../../contracts/reading.js';
import { asksForStream } from '../../contracts/stream-only.js';
import { NEVER_SENT } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';

// A node counts the failures of each LLM provider, and disables a provider that fails too often (a cooldown). This file reduces the outcome
// of a chat to what the run needs in order to keep the same count.

/** A chat that got an HTTP response. A rotation is a route that tries several providers, its members, until one completes the chat. */
export interface ChatResponse {
  readonly kind: 'response';
  /** What the response means, such as `completed`, `in-cooldown` or `upstream-failed`. */
  readonly code: ChatMeaning['code'];
  /** False if the node rejected the chat without calling a provider, for example because of a wrong token. */
  readonly reachedProvider: boolean;
  readonly status: number;
  /** True if the response took longer than the `maxLatencyMs` that the user set for the route. */
  readonly late?: boolean;
  /** True if the first member of a rotation failed, and another one responded. */
  readonly failedOver?: boolean;
  /** The error of a failed rotation gives the node's failure count for each member. These members have a count above 0. */
  readonly countedProviders?: readonly string[];
  /** The same error gives a count of 0 for these members, so the node holds nothing against them. */
  readonly uncountedProviders?: readonly string[];
  /** True if the provider rejected a chat that was not streamed, and said that its model only streams. */
  readonly needsStream?: boolean;
  /** Set if a provider rejected the chat. It says whether only this chat was at fault, or its key or model. */
  readonly rejects?: 'this-chat' | 'any-chat';
  /** True if a provider returned 429. */
  readonly isRateLimited?: boolean;
  /** True if the node's own limit for direct calls refused the chat. */
  readonly isLimited?: boolean;
  /** True if the node has passed on a provider's 401 or 403 with that status. Such a node does not count it. */
  readonly isDenied?: boolean;
}

export type ChatResult = ChatResponse | { readonly kind: 'unanswered'; readonly class: ErrorClass };

/**
 * Returns the result of a chat, or undefined if the run did not send it (`withheld`).
 * @param late true if the caller measured that the chat exceeded its latency limit
 * @example
 * A rotation fails, and its error counts 2 failures for `alpha` and 0 for `beta`.
 * The result has `countedProviders: ['alpha']` and `uncountedProviders: ['beta']`.
 */
export function chatResultOf(request: HttpRequest, outcome: Outcome, late = false): ChatResult | undefined {
  if (outcome.kind === 'withheld') return undefined;
  if (outcome.kind === 'unanswered') return { kind: 'unanswered', class: outcome.class };
  const { status, meaning } = interpretResponse(request, outcome);
  // Only the reply of a store has no HTTP status, and a chat never gets one.
  if (status === undefined) return undefined;
  // `failedProviders` are all members that a rotation's error lists, whatever their count.
  const { failedProviders, countedProviders } = meaning;
  const needsStream = request.chat?.stream !== true && asksForStream(meaning);
  return {
    kind: 'response',
    // A node counts an empty completion as a success, so it will not disable the provider for it.
    code: meaning.isEmpty === true ? 'completed' : meaning.code,
    reachedProvider: meaning.reachedProvider,
    status,
    ...(late && { late }),
    ...(meaning.failedOver === true && { failedOver: true }),
    ...(countedProviders && { countedProviders }),
    ...(failedProviders && { uncountedProviders: difference(failedProviders, countedProviders ?? []) }),
    ...(needsStream && { needsStream }),
    ...(meaning.code !== 'completed' &&
      isRejection(meaning.detail) && { rejects: rejectsAnyChat(meaning.detail) ? 'any-chat' : 'this-chat' }),
    ...(isRateLimitError(meaning) && { isRateLimited: true }),
    ...(meaning.isLimited && { isLimited: true }),
    ...(isDenial(status) && meaning.reachedProvider && { isDenied: true }),
  };
}

/**
 * Decides whether a provider must be treated as failing: the node may have counted a failure, or has already disabled the provider.
 * @example A time-out or a provider's 500 counts. A refused connection or the node's 403 "Invalid authentication token" does not.
 */
export function countsAgainstProvider(result: ChatResult): boolean {
  if (result.kind === 'unanswered') return !NEVER_SENT.has(result.class);
  if (result.code === 'in-cooldown') return true;
  return result.reachedProvider && result.code !== 'completed' && !result.isDenied;
}

/** True if the response says that the node has counted no failure of this provider. */
export const isUncounted = (result: ChatResult, provider: string): boolean =>
  result.kind === 'response' && result.uncountedProviders?.includes(provider) === true;

export const isCompletion = (result: ChatResult | undefined): result is ChatResponse & { readonly code: 'completed' } =>
  result?.kind === 'response' && result.code === 'completed';

/** True if the chat completed, but only after its latency limit. */
export const isLateCompletion = (result: ChatResult | undefined): boolean => isCompletion(result) && result.late === true;
