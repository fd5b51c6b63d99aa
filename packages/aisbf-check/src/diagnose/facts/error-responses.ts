import { maxBy } from 'es-toolkit';
import { innermostMessage } from '../../contracts/error-message.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { hasCode, mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { shortenInMiddle } from '../../model/shortened.js';
import { decisiveExchange } from './exchanges.js';
import { errorTextOf, majorityErrorClass } from './stated-error.js';

/** A response in the short form in which a finding quotes it. */
export interface QuotedResponse {
  readonly status: number;
  readonly body: 'text' | 'empty' | 'binary' | 'compressed';
  /** The shortened message, if the body is text. */
  readonly quotation?: string;
  readonly server: string | undefined; // The `Server` header.
  /** The header by which a gateway (the balancer or a proxy) asks for a login, such as `WWW-Authenticate: Basic`. */
  readonly challenge: string | undefined;
}

/** Returns the response that decided each test case, if it is an error or the test case found it malformed (`garbage`). */
export function errorResponsesOf(view: RunView, cases: readonly JudgedCase[]): readonly ExchangeWithResponse[] {
  return cases.flatMap((judged) => {
    const exchange = decisiveExchange(view, judged);
    if (exchange === undefined) return [];
    return isError(exchange) || hasCode(judged, 'garbage') ? [exchange] : [];
  });
}

/** Status 200 can hide an error in the body: `lastError` if all providers of a route failed, and `streamError` if a stream did. */
function isError({ http, reading: { meaning } }: ExchangeWithResponse): boolean {
  const hasErrorInBody = meaning.lastError !== undefined || meaning.streamError !== undefined;
  return http.status >= 300 || hasErrorInBody;
}

/**
 * Chooses the response that a finding quotes. If most of the errors that give a reason agree on it, only those errors are considered.
 * The most frequent response wins, or the first in a tie.
 *
 * @example
 * Of 5 errors of a node, 3 say "Internal Server Error", which gives no reason, and 2 say "Too many connections".
 * The latter is chosen, with `count: 2`.
 */
export function mostFrequentResponse(
  exchanges: readonly ExchangeWithResponse[],
): (QuotedResponse & { readonly count: number }) | undefined {
  const preferred = majorityErrorClass(exchanges)?.errors ?? exchanges;
  const groups = mapByKnownKey(preferred.map(quote), responseKey);
  const largestGroup = maxBy([...groups.values()], (group) => group.length) ?? [];
  const [response] = largestGroup;
  return response && { ...response, count: largestGroup.length };
}

const responseKey = ({ status, body, quotation, server }: QuotedResponse): string => JSON.stringify([status, body, quotation, server]);

/** The reason may stand anywhere in an error, so an error is quoted at greater length than a body that is merely unexpected. */
const MAX_CHARACTERS = { error: 500, other: 160 } as const;

/** UTF-8 decoding replaces invalid bytes with this character. */
const REPLACEMENT_CHARACTER = '\ufffd';
/** The first bytes of gzip, decoded as text. */
const GZIP_SIGNATURE = '\u001f\ufffd\u0008';

function quote(exchange: ExchangeWithResponse): QuotedResponse {
  const { status, body, headers } = exchange.http;
  const response = { status, server: headers['server'], challenge: challengeOf(exchange) };
  if (body.startsWith(GZIP_SIGNATURE)) return { ...response, body: 'compressed' };
  if (looksBinary(body)) return { ...response, body: 'binary' };
  const quotation = shortMessageOf(exchange);
  return quotation === '' ? { ...response, body: 'empty' } : { ...response, body: 'text', quotation };
}

function looksBinary(body: string): boolean {
  const beginning = body.slice(0, MAX_CHARACTERS.other);
  const invalidCharacters = beginning.split(REPLACEMENT_CHARACTER).length - 1;
  // A single one may be a valid character that was cut in two.
  return invalidCharacters > 1;
}

function shortMessageOf(exchange: ExchangeWithResponse): string {
  const text = errorTextOf(exchange);
  // A node wraps a provider's error in its own, and the innermost message holds the reason.
  if (isError(exchange)) return shortenInMiddle(innermostMessage(text), MAX_CHARACTERS.error);
  return shortenInMiddle(text, MAX_CHARACTERS.other);
}

function challengeOf({ http: { headers }, reading }: ExchangeWithResponse): string | undefined {
  const name = ['WWW-Authenticate', 'Proxy-Authenticate'].find((header) => header.toLowerCase() in headers);
  if (name === undefined || !reading.isFromGateway) return undefined;
  return shortenInMiddle(`${name}: ${headers[name.toLowerCase()]}`, MAX_CHARACTERS.other);
}
