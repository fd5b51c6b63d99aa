import type { HttpResponse, Outcome } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { Refusal } from '../model/refusal.js';
import { type Author, authorOfFailure, authorOfHttp, isFromGateway } from './author.js';
import type { ChatMeaning } from './contract.js';
import { responseView } from './http-response.js';
import { meaningOf, meaningOfStream } from './meaning.js';
import { refusalOf } from './refusals.js';
import { responseMessageOf } from './response-message.js';
import { mysqlErrorNumberIn } from './store-errors.js';

/** The interpretation of a response: which component produced it, and what it says. */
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
  /** How a node rejected the caller. */
  readonly refusal: Refusal | undefined;
  /** What it means as the response to a chat. */
  readonly meaning: ChatMeaning;
}

const OTHER_INFERENCE_SUCCEEDED: ChatMeaning = { code: 'completed', reachedProvider: true, detail: 'completed' };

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
    const isOtherInference = this.#request.kind === 'http' && this.#request.chat?.isOtherInference === true;
    if (isOtherInference && response.status >= 200 && response.status < 300) return OTHER_INFERENCE_SUCCEEDED;
    const mayEndEarly = this.#request.kind === 'http' && this.#request.chat?.mayEndEarly === true && this.#http.incomplete !== true;
    return mayEndEarly && response.contentType.startsWith('text/event-stream') ? meaningOfStream(response, true) : meaningOf(response);
  }
}

const NO_CHAT: ChatMeaning = { code: 'garbage', reachedProvider: false, detail: 'no HTTP response' };

const withoutHttp = (author: Author, words = '', errorNumber?: number): ResponseReading => ({
  author,
  isFromGateway: false,
  status: undefined,
  words,
  errorNumber,
  refusal: undefined,
  meaning: NO_CHAT,
});

/** Interprets a response from a node, the balancer or a store. Runner, checks and diagnosis all use this, so that they agree. */
export function readResponse(request: ProbeRequest, outcome: Outcome): ResponseReading {
  if (outcome.kind === 'withheld') return withoutHttp('driver', outcome.detail);
  if (outcome.kind === 'unanswered') return withoutHttp(authorOfFailure(outcome), outcome.message, outcome.errorNumber);
  const { answer } = outcome;
  if (answer.kind === 'http') return new HttpReading(request, answer);
  return withoutHttp(answer.kind === 'sql' || answer.kind === 'redis' ? 'store' : 'unknown');
}
