import { isEqual, isPlainObject, omit } from 'es-toolkit';
import { completionDetails } from '../../contracts/completion-details.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { differOnlyInAttachments } from '../../contracts/release-limits.js';
import { groupedBy, hasCode, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { memoizePerObject } from '../../model/once.js';
import { decisiveExchange } from '../facts/gateway-responses.js';
import { specCases } from '../facts/spec-cases.js';

/** Some servers give every completion the same short id. */
const GENERATED_ID = /[0-9a-z]{8}/i;
const ID_PREFIX = /^\w*cmpl-/;
/** A node ends its own ids with the time in seconds, so two completions of one second share theirs. */
const ID_FROM_CLOCK = /-\d{10}$/;
const CLOCK_MARGIN_MS = 2000;

const completionsById = memoizePerObject((view: RunView) =>
  groupedBy(
    httpExchanges(view.seen.all())
      .filter(hasResponse)
      .filter(({ request, reading }) => request.chat !== undefined && reading.meaning.code === 'completed')
      .toSorted((a, b) => a.toMs - b.toMs),
    ({ reading }) => reading.meaning.completionId,
  ),
);

const failedRequestKeys = memoizePerObject(
  (view: RunView) =>
    new Set(
      specCases(view)
        .filter(isFailedCase)
        .map(({ verdict }) => verdict.evidence[0]),
    ),
);

const answerOf = ({ http, reading: { meaning } }: ExchangeWithResponse): unknown => [meaning.text, completionDetails(http).toolCalls];

/** Routes over one model share their cache entries, which is intended. */
const questionOf = ({ request: { body } }: ExchangeWithResponse): unknown => (isPlainObject(body) ? omit(body, ['model']) : body);

const isFromOtherProvider = ({ request: { chat }, reading: { meaning } }: ExchangeWithResponse): boolean =>
  chat?.kind === 'direct' && meaning.servedBy !== undefined && chat.providers?.includes(meaning.servedBy) === false;

export interface CachedResponse {
  readonly id: string;
  /** The two requests differ only in what the release leaves out of its cache key. */
  readonly isKnownLimit: boolean;
}

/** Tells whether a test failed because it got the id and the answer of the response to another request. */
export function cachedResponseOf(view: RunView, failure: JudgedCase): CachedResponse | undefined {
  const copy = hasCode(failure, 'unmet-expectation', 'garbage') ? decisiveExchange(view, failure) : undefined;
  const id = copy?.request.chat && copy.reading.meaning.completionId;
  if (copy === undefined || id === undefined || !GENERATED_ID.test(id.replace(ID_PREFIX, ''))) return undefined;
  const withSameId = completionsById(view).get(id) ?? [];
  const withSameAnswer = withSameId.filter((other) => isEqual(answerOf(other), answerOf(copy)));
  // An answer that was wrong at first is not the fault of the cache.
  const originals = withSameAnswer.filter(
    (other) => other.fromMs < copy.toMs && !isEqual(questionOf(other), questionOf(copy)) && !failedRequestKeys(view).has(other.request.key),
  );
  const isKnownLimit = originals.some((other) => differOnlyInAttachments(view.ctx.contract, other.request.body, copy.request.body));
  const crossedProviders = withSameAnswer.some(isFromOtherProvider) && originals.some((other) => !isFromOtherProvider(other));
  const isProven = ID_FROM_CLOCK.test(id)
    ? isKnownLimit || crossedProviders || originals.some(({ toMs }) => toMs + CLOCK_MARGIN_MS < copy.fromMs)
    : originals.length > 0 && withSameAnswer.length === withSameId.length;
  return isProven ? { id, isKnownLimit } : undefined;
}
