import type { ChatMeaning, ChatTarget } from '../../contracts/contract.js';
import type { Destination, HttpRequest } from '../../model/probe-request.js';
import type { Refusal } from '../../model/refusal.js';
import { attempt, type Judging } from '../judging.js';
import { answered } from '../responses.js';
import { needMissing } from '../results.js';

// AISBF offers a model under different paths and names, depending on the caller's role.

const UNKNOWN_ROUTE_CODES: ReadonlySet<ChatMeaning['code']> = new Set(['route-unknown', 'provider-unknown', 'model-malformed']);
const WRONG_PATH_REFUSALS: ReadonlySet<Refusal> = new Set(['user-token-on-global-path', 'global-token-on-user-path']);

/** Whether a response shows that the caller must use another path or model name. The node then called no provider. */
export const isWrongEndpoint = ({ code, refusal }: ChatMeaning): boolean =>
  UNKNOWN_ROUTE_CODES.has(code) || (refusal !== undefined && WRONG_PATH_REFUSALS.has(refusal));

export function* sendAndClassifyChat(request: HttpRequest): Judging<ChatMeaning | undefined> {
  const response = yield* attempt(answered(request));
  return response.kind === 'value' ? response.value.reading.meaning : undefined;
}

export type ChatRequestBuilder = (to: Destination, endpoint: ChatTarget) => HttpRequest | undefined;

export interface ChatAttempt {
  readonly endpoint: ChatTarget;
  readonly question: HttpRequest;
  readonly meaning: ChatMeaning | undefined;
}

/**
 * Sends the chat to each endpoint in turn, and returns the first attempt that is not rejected as a wrong endpoint.
 * If every endpoint is wrong, the first attempt is returned. Returns undefined if there is no endpoint.
 */
export function* tryChatEndpoints(
  to: Destination,
  endpoints: readonly ChatTarget[],
  buildRequest: ChatRequestBuilder,
): Judging<ChatAttempt | undefined> {
  let firstRejected: ChatAttempt | undefined;
  for (const endpoint of endpoints) {
    const request = buildRequest(to, endpoint);
    if (request === undefined) continue;
    const tried: ChatAttempt = { endpoint, question: request, meaning: yield* sendAndClassifyChat(request) };
    if (tried.meaning === undefined || !isWrongEndpoint(tried.meaning)) return tried;
    firstRejected ??= tried;
  }
  return firstRejected;
}

export const NO_CHAT_ENDPOINT = needMissing('a way', 'the contract has no endpoint for it');
