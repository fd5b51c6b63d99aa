import type { ChatMeaning } from '../../contracts/contract.js';
import { isDenial } from '../../contracts/failure-counts.js';
import { interpretResponse } from '../../contracts/reading.js';
import { NEVER_SENT } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';

// A node counts the failures of each LLM provider, and disables a provider that fails too often (a cooldown). This file reduces the outcome
// of a chat to what the run needs in order to keep the same count.

/** A chat that got an HTTP response. */
export interface ChatResponse extends ChatMeaning {
  readonly kind: 'response';
  readonly status: number;
  /** True if the response took longer than the `maxLatencyMs` that the user set for the route. */
  readonly late?: boolean;
}

export type ChatResult = ChatResponse | { readonly kind: 'unanswered'; readonly class: ErrorClass };

/**
 * Returns the result of a chat, or undefined if the run did not send it (`withheld`).
 * @param late true if the caller measured that the chat exceeded its latency limit
 */
export function chatResultOf(request: HttpRequest, outcome: Outcome, late = false): ChatResult | undefined {
  if (outcome.kind === 'withheld') return undefined;
  if (outcome.kind === 'unanswered') return { kind: 'unanswered', class: outcome.class };
  const { status, meaning } = interpretResponse(request, outcome);
  // Only the reply of a store has no HTTP status, and a chat never gets one.
  if (status === undefined) return undefined;
  // A node counts an empty completion as a success, so it will not disable the provider for it.
  return { ...meaning, kind: 'response', code: meaning.isEmpty === true ? 'completed' : meaning.code, status, late };
}

/** True if the node has passed on a provider's 401 or 403 with that status. Such a node does not count it. */
export const isPassedOnDenial = ({ status, reachedProvider }: ChatResponse): boolean => isDenial(status) && reachedProvider;

/**
 * Decides whether a provider must be treated as failing: the node may have counted a failure, or has already disabled the provider.
 * @example A time-out or a provider's 500 counts. A refused connection or the node's 403 "Invalid authentication token" does not.
 */
export function countsAgainstProvider(result: ChatResult): boolean {
  if (result.kind === 'unanswered') return !NEVER_SENT.has(result.class);
  if (result.code === 'in-cooldown') return true;
  return result.reachedProvider && result.code !== 'completed' && !isPassedOnDenial(result);
}

/** True if the error of a rotation lists this provider with a count of 0. */
export const isUncounted = (result: ChatResult, provider: string): boolean =>
  result.kind === 'response' && result.failedProviders?.includes(provider) === true && !result.countedProviders?.includes(provider);

export const isCompletion = (result: ChatResult | undefined): result is ChatResponse & { readonly code: 'completed' } =>
  result?.kind === 'response' && result.code === 'completed';

/** True if the chat completed, but only after its latency limit. */
export const isLateCompletion = (result: ChatResult | undefined): boolean => isCompletion(result) && result.late === true;
