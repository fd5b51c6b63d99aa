import { isEqual, isPlainObject, omit } from 'es-toolkit';
import { storedAnswerAgeMs } from '../../contracts/answer-age.js';
import { completionDetails } from '../../contracts/completion-details.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { differOnlyInAttachments } from '../../contracts/release-limits.js';
import { failsWith, hasCode, isFailedCase, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { MARKER_IN_JSON } from '../../model/cache-marker.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { decisiveExchange } from '../facts/exchanges.js';
import { specCases } from '../facts/spec-cases.js';

// AISBF does not mark a cache hit, but it returns the stored completion unchanged. So a cache gives itself away in two ways: the
// completion's `created` time is from before the run, or its id and reply are those of the response to a different request.

export interface CachedResponse {
  /** The id of the completion. It is empty for an old response that has no id. */
  readonly id: string;
  /** True if the cache mixed up two requests that differ only in their images or files. AISBF leaves those out of its cache key. */
  readonly differsOnlyInAttachments: boolean;
  /** Set if the completion was written before the run. */
  readonly ageMs?: number;
}

/**
 * Decides whether a test got the wrong content because its response came from a cache.
 *
 * @example A spec asks for the capital of France, and then for that of Spain. Both replies are "Paris" with the id `chatcmpl-4f9a07c2d1`,
 * so the second is cached. With two different ids, the model would simply be wrong.
 */
export function cachedResponseOf(view: RunView, failure: JudgedCase): CachedResponse | undefined {
  // A cache can cause wrong content, or a wrong format (`garbage`) such as a stored plain completion for a chat that asked for a stream.
  if (!hasCode(failure, 'unmet-expectation', 'garbage')) return undefined;
  const exchange = decisiveExchange(view, failure);
  if (exchange === undefined) return undefined;
  const isChat = exchange.request.chat !== undefined;
  const id = isChat ? exchange.reading.meaning.completionId : undefined;
  const ageMs = ageIfFromBeforeRun(view, exchange);
  if (ageMs !== undefined) return { id: id ?? '', differsOnlyInAttachments: false, ageMs };
  return id === undefined ? undefined : copyOfOtherResponse(view, exchange, id);
}

/** True for a chat with a random marker in its text, which no cache can have seen. Built-in checks add one, but a spec may opt out. */
function bypassesCaches({ question: request }: Observation): boolean {
  if (request.kind !== 'http' || request.chat === undefined) return false;
  const isOfBuiltInCheck = request.step === undefined;
  return isOfBuiltInCheck || MARKER_IN_JSON.test(JSON.stringify(request.body));
}

const uncachedChats = memoizePerObject((view: RunView) => [...view.responses.all()].filter(bypassesCaches));

/** Returns the age of a plain (not streamed) completion, if it is older than the run. */
function ageIfFromBeforeRun(view: RunView, chat: ExchangeWithResponse): number | undefined {
  const observation = view.responses.get(chat.request.key);
  if (observation === undefined || chat.request.chat?.stream) return undefined;
  if (bypassesCaches(observation)) return undefined;
  // If another environment writes into this cluster's cache, that explains an old completion, and it has a finding of its own.
  if (view.cases.some(failsWith('writes-into-ours', 'shares-response-cache'))) return undefined;
  // The uncached chats show how far the provider's clock is behind, which would otherwise look like age.
  const ageMs = storedAnswerAgeMs(observation, uncachedChats(view));
  const timeSinceRunBeganMs = chat.fromMs;
  return ageMs !== undefined && ageMs > timeSinceRunBeganMs ? ageMs : undefined;
}

const completionsById = memoizePerObject((view: RunView) => {
  const responses = httpExchanges(view.responses.all()).filter(hasResponse);
  const completions = responses.filter(({ request, reading }) => request.chat !== undefined && reading.meaning.code === 'completed');
  const inOrderOfArrival = completions.toSorted((a, b) => a.toMs - b.toMs);
  return mapByKnownKey(inOrderOfArrival, ({ reading }) => reading.meaning.completionId);
});

/** Returns the keys of the requests that made a spec fail. In the `evidence` of a result, that request comes first. */
const failedRequestKeys = memoizePerObject((view: RunView) => {
  const failures = specCases(view).filter(isFailedCase);
  return new Set(failures.map(({ result }) => result.evidence[0]));
});

const replyOf = ({ http, reading }: ExchangeWithResponse): unknown => [reading.meaning.text, completionDetails(http).toolCalls];

/** Routes over one model are meant to share their cache entries, so two requests that differ only in `model` count as equal. */
const bodyWithoutModel = ({ request: { body } }: ExchangeWithResponse): unknown => (isPlainObject(body) ? omit(body, ['model']) : body);

/** True if a cache may have stored the response of `other`, and wrongly returned it for `copy`. */
function mayBeOriginal(view: RunView, other: ExchangeWithResponse, copy: ExchangeWithResponse): boolean {
  const wasSentAfterCopyArrived = other.fromMs >= copy.toMs;
  if (wasSentAfterCopyArrived) return false;
  // For an equal request, a cache hit is correct.
  if (isEqual(bodyWithoutModel(other), bodyWithoutModel(copy))) return false;
  // A reply that already failed its own test was wrong before any cache stored it.
  return !failedRequestKeys(view).has(other.request.key);
}

/** True if a chat was addressed to one provider, but its response names another. */
function isFromWrongProvider({ request: { chat }, reading: { meaning } }: ExchangeWithResponse): boolean {
  if (chat?.kind !== 'direct' || meaning.servedBy === undefined) return false;
  return chat.providers?.includes(meaning.servedBy) === false;
}

/** Matches the usual beginning of an id, such as `chatcmpl-`. */
const ID_PREFIX = /^\w*cmpl-/;
/** After its prefix, an id needs 8 letters or digits in a row. Some servers give every completion the same id, such as `chatcmpl-0`. */
const DISTINCTIVE_PART = /[0-9a-z]{8}/i;
/** Matches an id that a node made from the time in seconds, such as `ollama-m-1798396175`. */
const ENDS_WITH_TIMESTAMP = /-\d{10}$/;
/** Two completions that are this far apart cannot have got the same timestamp. */
const TIMESTAMP_MARGIN_MS = 2000;

/** Decides whether the response of `copy` is a copy of the response to a different request. */
function copyOfOtherResponse(view: RunView, copy: ExchangeWithResponse, id: string): CachedResponse | undefined {
  if (!DISTINCTIVE_PART.test(id.replace(ID_PREFIX, ''))) return undefined;
  const withSameId = completionsById(view).get(id) ?? [];
  const withSameReply = withSameId.filter((other) => isEqual(replyOf(other), replyOf(copy)));
  const originals = withSameReply.filter((other) => mayBeOriginal(view, other, copy));
  if (originals.length === 0) return undefined;
  const differsOnlyInAttachments = originals.some(({ request }) =>
    differOnlyInAttachments(view.ctx.contract, request.body, copy.request.body),
  );
  const cached = { id, differsOnlyInAttachments };

  if (!ENDS_WITH_TIMESTAMP.test(id)) {
    // If the same id also came with another reply, the server reuses its ids, and they prove nothing.
    return withSameReply.length === withSameId.length ? cached : undefined;
  }
  // Two completions of the same second share such an id by coincidence, so one of three more signs of a cache is needed.
  if (differsOnlyInAttachments) return cached;
  const cameMuchLater = originals.some((original) => original.toMs + TIMESTAMP_MARGIN_MS < copy.fromMs);
  if (cameMuchLater) return cached;
  // For example, a chat to alpha got a response that names alpha, and a chat to beta got that same response.
  const wasServedRightly = originals.some((original) => !isFromWrongProvider(original));
  const wasAlsoServedWrongly = withSameReply.some(isFromWrongProvider);
  return wasServedRightly && wasAlsoServedWrongly ? cached : undefined;
}
