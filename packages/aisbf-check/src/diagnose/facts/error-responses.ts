import { maxBy } from 'es-toolkit';
import { innermostMessage } from '../../contracts/error-message.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { groupedBy, hasCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { shortenInMiddle } from '../../model/shortened.js';
import { decisiveExchange } from './exchanges.js';
import { errorTextOf, majorityErrorClass } from './stated-error.js';

/** The reason may stand anywhere in an error, so an error is quoted at greater length than a body that is merely unexpected. */
const MAX_LENGTH = { error: 500, body: 160 } as const;

/** UTF-8 decoding replaces invalid bytes with this character. */
const REPLACEMENT_CHARACTER = '\ufffd';
/** The first bytes of gzip, decoded as text. */
const GZIP_SIGNATURE = '\u001f\ufffd\u0008';

export interface QuotedResponse {
  readonly status: number;
  readonly body: 'text' | 'empty' | 'binary' | 'compressed';
  /** The shortened message, if the body is text. */
  readonly quotation?: string;
  readonly server: string | undefined;
  /** The header by which a gateway asks for a login, with its name. */
  readonly challenge: string | undefined;
}

const isError = ({ http, reading: { meaning } }: ExchangeWithResponse): boolean =>
  http.status >= 300 || meaning.lastError !== undefined || meaning.streamError !== undefined;

function challengeOf({ http: { headers }, reading }: ExchangeWithResponse): string | undefined {
  const name = ['WWW-Authenticate', 'Proxy-Authenticate'].find((header) => header.toLowerCase() in headers);
  if (name === undefined || !reading.isFromGateway) return undefined;
  return shortenInMiddle(`${name}: ${headers[name.toLowerCase()]}`, MAX_LENGTH.body);
}

function quote(exchange: ExchangeWithResponse): QuotedResponse {
  const { status, body, headers } = exchange.http;
  const response = { status, server: headers['server'], challenge: challengeOf(exchange) };
  if (body.startsWith(GZIP_SIGNATURE)) return { ...response, body: 'compressed' };
  // A single replacement character may be a character that was cut in two.
  const replacements = body.slice(0, MAX_LENGTH.body).split(REPLACEMENT_CHARACTER).length - 1;
  if (replacements > 1) return { ...response, body: 'binary' };
  const text = errorTextOf(exchange);
  const quotation = isError(exchange) ? shortenInMiddle(innermostMessage(text), MAX_LENGTH.error) : shortenInMiddle(text, MAX_LENGTH.body);
  return quotation === '' ? { ...response, body: 'empty' } : { ...response, body: 'text', quotation };
}

/** Returns the most frequent response and its count. Errors that name a cause are preferred to vague ones, and the earliest wins a tie. */
export function mostFrequentResponse(
  exchanges: readonly ExchangeWithResponse[],
): (QuotedResponse & { readonly count: number }) | undefined {
  const preferred = majorityErrorClass(exchanges)?.errors ?? exchanges;
  const groups = groupedBy(preferred.map(quote), ({ status, body, quotation, server }) =>
    JSON.stringify([status, body, quotation, server]),
  );
  const largest = maxBy([...groups.values()], (group) => group.length);
  return largest?.[0] && { ...largest[0], count: largest.length };
}

export const errorResponsesOf = (view: RunView, cases: readonly JudgedCase[]): readonly ExchangeWithResponse[] =>
  cases.flatMap((testCase) => {
    const exchange = decisiveExchange(view, testCase);
    if (exchange === undefined) return [];
    return isError(exchange) || hasCode(testCase, 'garbage') ? exchange : [];
  });
