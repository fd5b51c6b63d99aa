import { errorTextIn, quotedField } from '../../contracts/error-message.js';
import type { Exchange } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { providerErrorIn } from '../../contracts/provider-error.js';
import { storeReplyIn } from '../../contracts/store-errors.js';
import { unique } from '../../judge/result-queries.js';
import { classifyError, type ErrorFields, type QuotedErrorClass } from '../../model/error-classes.js';

/** Matches a provider's status as a node quotes it: `Error code: 404 - ...`, `Client error '404 Not Found' for url ...`, `... error (404)`. */
const QUOTED_STATUS = /(?:Error code: |(?:(?:Client|Server) error|Redirect response) '|error \()(\d{3})/;

/** Nodes return these messages for many different causes, so such a message neither supports nor contradicts a class. */
const VAGUE_MESSAGES = [
  /^$/,
  /^(Internal Server Error|Connection error\.|Provider temporarily unavailable|All autoselect models failed)$/,
  /\(char \d+\)$/, // Python ends the message of a JSON syntax error with its position.
  /^No valid JSON/,
  /:$/, // The reason after the colon is empty.
];

export const errorTextOf = ({ reading }: Exchange): string => errorTextIn(reading);

/** Returns the provider's HTTP status that a node's error message quotes, or 0 if it quotes none. */
export const quotedStatusIn = (text: string): number => Number(QUOTED_STATUS.exec(text)?.[1] ?? 0);

export function errorFieldsInText(text: string): ErrorFields {
  const codes = ['code', 'type'].flatMap((name) => quotedField(text, name) ?? []);
  return { text, status: quotedStatusIn(text), codes, param: quotedField(text, 'param'), ...storeReplyIn(text) };
}

export function errorFieldsOf(exchange: Exchange): ErrorFields {
  const inSuccess = exchange.http?.status === 200 ? providerErrorIn(responseView(exchange.http).json) : undefined;
  const fields = inSuccess ?? errorFieldsInText(errorTextOf(exchange));
  return exchange.reading.isFromGateway ? { ...fields, status: exchange.reading.status } : fields;
}

/**
 * What a response says about the reason of a failure.
 * - `unknown`: it gives a reason that has no class
 * - `vague`: it gives none
 * - `no-error`: it is a page or a regular rejection of a node, which the finding interprets itself
 */
type Reason = QuotedErrorClass | 'unknown' | 'vague' | 'no-error';

function reasonOf(exchange: Exchange): Reason {
  const { isFromGateway, status = 0, author, meaning } = exchange.reading;
  const fields = errorFieldsOf(exchange);
  // A node's response looks like a gateway's once it is cut off.
  if (isFromGateway) return status < 300 || exchange.http?.incomplete === true ? 'no-error' : (classifyError(fields) ?? 'unknown');
  const isSummary = meaning.code === 'all-providers-failed' && meaning.lastError === undefined;
  if (isSummary || VAGUE_MESSAGES.some((pattern) => pattern.test(fields.text))) return 'vague';
  const isError = status === 500 || (author === 'provider' && status >= 400) || (meaning.lastError ?? meaning.streamError) !== undefined;
  return isError ? (classifyError(fields) ?? 'unknown') : 'no-error';
}

/** Returns the class that most errors with a reason have, with those errors. Returns undefined if no class has a majority. */
export function majorityErrorClass<Error extends Exchange>(
  errors: readonly Error[],
): { readonly id: QuotedErrorClass | 'unknown'; readonly errors: readonly Error[] } | undefined {
  const reasons = errors.map(reasonOf);
  const specific = reasons.filter((reason) => reason !== 'vague');
  const id = unique(specific).find((candidate) => specific.filter((reason) => reason === candidate).length > specific.length / 2);
  return id === undefined || id === 'no-error' ? undefined : { id, errors: errors.filter((_, index) => reasons[index] === id) };
}

/** True for the response that a node sends after an uncaught exception. The reason is only in the node's log. */
export const isBareServerError = ({ http }: Exchange): boolean => http?.status === 500 && http.body.trim() === 'Internal Server Error';

/** Returns the first field that a provider's message names, if the request has none of those fields. A node may have added it. */
export function unsentFieldOf(exchange: Exchange): string | undefined {
  const text = errorTextOf(exchange);
  const fields = (quotedField(text, 'message') ?? text).match(/\b[a-z]+(?:_[a-z]+)+\b|\btemperature\b/g) ?? [];
  const sent = JSON.stringify(exchange.request.body ?? null);
  return exchange.request.body === undefined || fields.some((field) => sent.includes(field)) ? undefined : fields[0];
}
