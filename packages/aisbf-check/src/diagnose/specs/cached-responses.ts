import { isEqual, isPlainObject, omit } from 'es-toolkit';
import { storedAnswerAgeMs } from '../../contracts/answer-age.js';
import { completionDetails } from '../../contracts/completion-details.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { differOnlyInAttachments } from '../../contracts/release-limits.js';
import { failsWith, groupedBy, hasCode, isFailedCase } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { MARKER_IN_JSON } from '../../model/cache-marker.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import { decisiveExchange } from '../facts/exchanges.js';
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
  /** Set if the answer was written before the run. */
  readonly ageMs?: number;
}

const isUnique = ({ question }: Observation): boolean =>
  question.kind === 'http' &&
  question.chat !== undefined &&
  (question.step === undefined || MARKER_IN_JSON.test(JSON.stringify(question.body)));

const uniqueChats = memoizePerObject((view: RunView) => [...view.seen.all()].filter(isUnique));

/** An answer of another environment is not outdated, and has a finding of its own. */
function ageIfFromBeforeRun(view: RunView, { request, fromMs }: ExchangeWithResponse): number | undefined {
  const answer = view.seen.get(request.key);
  if (answer === undefined || isUnique(answer) || request.chat?.stream || view.cells.some(failsWith('writes-into-ours'))) return undefined;
  const ageMs = storedAnswerAgeMs(answer, uniqueChats(view));
  return ageMs !== undefined && ageMs > fromMs ? ageMs : undefined;
}

/** Tells whether a test failed because it got the id and the answer of the response to another request, or an answer from before the run. */
export function cachedResponseOf(view: RunView, failure: JudgedCase): CachedResponse | undefined {
  const copy = hasCode(failure, 'unmet-expectation', 'garbage') ? decisiveExchange(view, failure) : undefined;
  const id = copy?.request.chat && copy.reading.meaning.completionId;
  const ageMs = copy && ageIfFromBeforeRun(view, copy);
  if (ageMs !== undefined) return { id: id ?? '', isKnownLimit: false, ageMs };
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
