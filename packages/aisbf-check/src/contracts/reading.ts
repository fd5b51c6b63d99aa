import { omit } from 'es-toolkit';
import type { HttpResponse, Outcome } from '../model/observation.js';
import { memoizePerObject } from '../model/once.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { Refusal } from '../model/refusal.js';
import { cacheHitByNodeClock } from './answer-age.js';
import { type Author, authorOfFailure, authorOfHttp, isFromGateway } from './author.js';
import type { ChatMeaning } from './contract.js';
import { responseView } from './http-response.js';
import { classifyChatResponse, classifyStreamResponse } from './meaning.js';
import { refusalOf } from './refusals.js';
import { responseMessageOf } from './response-message.js';
import { mysqlErrorNumberIn } from './store-errors.js';

/** A "reading" is the interpretation of a response: which component produced it (its author), and what it says. */
export interface ResponseReading {
  readonly author: Author;
  /** The author is the balancer or a proxy. */
  readonly isFromGateway: boolean;
  /** The HTTP status, if there is an HTTP response. */
  readonly status: number | undefined;
  /** The text of the response without markup, shortened and on one line. It may be empty. */
  readonly words: string;
  /** MySQL's error number, whether it came directly or through a node. */
  readonly errorNumber: number | undefined;
  /** Why a node rejected the caller, such as an unknown token. */
  readonly refusal: Refusal | undefined;
  /** The classification of the response as the result of a chat: whether it completed, and if not, why. */
  readonly meaning: ChatMeaning;
}

/** The meaning of a 2xx response to a provider request that is not a chat (`isOtherInference`), such as a request for embeddings. */
const OTHER_INFERENCE_SUCCEEDED: ChatMeaning = { code: 'completed', reachedProvider: true, detail: 'completed' };

const meaningOf = memoizePerObject(classifyChatResponse);

/** Computes each field on demand, because a large run has tens of thousands of responses and most callers need only one field. */
class HttpReading implements ResponseReading {
  readonly #request: ProbeRequest;
  readonly #http: HttpResponse;

  constructor(request: ProbeRequest, http: HttpResponse) {
    this.#request = request;
    this.#http = http;
  }

  get author(): Author {
    return authorOfHttp(this.#request, this.#http);
  }

  get isFromGateway(): boolean {
    return isFromGateway(this.#request, this.#http);
  }

  get status(): number {
    return this.#http.status;
  }

  get words(): string {
    return responseMessageOf(this.#http);
  }

  get errorNumber(): number | undefined {
    return this.author === 'store' ? mysqlErrorNumberIn(this.words) : undefined;
  }

  get refusal(): Refusal | undefined {
    return refusalOf(responseView(this.#http));
  }

  get meaning(): ChatMeaning {
    const response = responseView(this.#http);
    const chat = this.#request.kind === 'http' ? this.#request.chat : undefined;
    const isSuccess = response.status >= 200 && response.status < 300;
    if (chat?.isOtherInference === true && isSuccess) return OTHER_INFERENCE_SUCCEEDED;
    // Some releases drop the end of a provider's streams. That is tolerated only if the HTTP body itself arrived in full.
    const mayEndEarly = chat?.mayEndEarly === true && this.#http.incomplete !== true;
    const isStream = response.contentType.startsWith('text/event-stream');
    const meaning = mayEndEarly && isStream ? classifyStreamResponse(response, mayEndEarly) : meaningOf(response);
    const hasCacheEntry = this.#request.step?.markedChat !== undefined;
    const isCachedError = hasCacheEntry && meaning.code !== 'completed' && cacheHitByNodeClock(this.#http) !== undefined;
    // A cached error is that of an earlier request, so it must not count against a provider.
    return isCachedError
      ? { ...omit(meaning, ['failedProviders', 'countedProviders', 'skippedProviders']), reachedProvider: false }
      : meaning;
  }
}

const NO_HTTP_RESPONSE: ChatMeaning = { code: 'garbage', reachedProvider: false, detail: 'no HTTP response' };

const readingWithoutHttp = (author: Author, words = '', errorNumber?: number): ResponseReading => ({
  author,
  isFromGateway: false,
  status: undefined,
  words,
  errorNumber,
  refusal: undefined,
  meaning: NO_HTTP_RESPONSE,
});

/** Runner, checks and diagnosis all read a response through this function, so that they agree. */
export function interpretResponse(request: ProbeRequest, outcome: Outcome): ResponseReading {
  if (outcome.kind === 'withheld') return readingWithoutHttp('driver', outcome.detail);
  if (outcome.kind === 'unanswered') return readingWithoutHttp(authorOfFailure(outcome), outcome.message, outcome.errorNumber);
  const { answer } = outcome;
  if (answer.kind === 'http') return new HttpReading(request, answer);
  return readingWithoutHttp(answer.kind === 'sql' || answer.kind === 'redis' ? 'store' : 'unknown');
}
