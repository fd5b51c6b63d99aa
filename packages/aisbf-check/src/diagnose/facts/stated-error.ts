import { difference, isPlainObject, uniq } from 'es-toolkit';
import { errorTextIn, quotedField } from '../../contracts/error-message.js';
import type { Exchange } from '../../contracts/exchange.js';
import { responseView } from '../../contracts/http-response.js';
import { providerErrorIn } from '../../contracts/provider-error.js';
import { quotedStatusIn } from '../../contracts/quoted-status.js';
import { storeReplyIn } from '../../contracts/store-errors.js';
import { classifyError, type ErrorFields, type QuotedErrorClass } from '../../model/error-classes.js';

// A node usually reports the error of a provider or a store with status 500, and quotes the original error in its message.
// These functions read that quotation, so that it can be sorted into a class such as `quota`, `credentials` or `connection-limit`.

export const errorTextOf = ({ reading }: Exchange): string => errorTextIn(reading);

/**
 * Extracts from an error message the fields by which errors are classified.
 *
 * @example
 * `Error code: 429 - {'error': {'code': 'insufficient_quota'}}` has `status: 429` and `codes: ['insufficient_quota']`.
 */
export function errorFieldsInText(text: string): ErrorFields {
  const codes = ['code', 'type'].flatMap((name) => quotedField(text, name) ?? []);
  return { text, status: quotedStatusIn(text), codes, param: quotedField(text, 'param'), ...storeReplyIn(text) };
}

/** Some providers send their error object with status 200, and the node passes it on unchanged. */
const errorInSuccessOf = ({ http }: Exchange): ErrorFields | undefined =>
  http?.status === 200 ? providerErrorIn(responseView(http).json) : undefined;

/** Extracts the same fields from a whole response. */
export function errorFieldsOf(exchange: Exchange): ErrorFields {
  const { reading } = exchange;
  const fields = errorInSuccessOf(exchange) ?? errorFieldsInText(errorTextOf(exchange));
  // A gateway (the balancer or a proxy) quotes nobody, so its own status is the one to classify.
  return reading.isFromGateway ? { ...fields, status: reading.status } : fields;
}

/**
 * What a response says about the reason of a failure. It is a class of error, or else:
 * - `unknown`: it gives a reason that has no class
 * - `vague`: it gives none
 * - `no-error`: it quotes no error, as with a page that has status 200, or a node's 403 for an unknown token
 */
type Reason = QuotedErrorClass | 'unknown' | 'vague' | 'no-error';

function reasonOf(exchange: Exchange): Reason {
  const fields = errorFieldsOf(exchange);
  const { isFromGateway } = exchange.reading;
  if (!isFromGateway && isVague(exchange, fields.text)) return 'vague';
  const isError = isFromGateway ? isErrorOfGateway(exchange) : isErrorReportedByNode(exchange);
  if (!isError) return 'no-error';
  return classifyError(fields) ?? 'unknown';
}

/** Nodes return these messages for many different causes, so such a message neither supports nor contradicts a class. */
const VAGUE_MESSAGES = [
  /^$/,
  /^(Internal Server Error|Connection error\.|Provider temporarily unavailable|All autoselect models failed)$/,
  /\(char \d+\)$/, // Python ends the message of a JSON syntax error with its position.
  /^No valid JSON/,
  /:$/, // The reason after the colon is empty.
];

function isVague({ reading: { meaning } }: Exchange, message: string): boolean {
  const onlySaysThatAllProvidersFailed = meaning.code === 'all-providers-failed' && meaning.lastError === undefined;
  return onlySaysThatAllProvidersFailed || VAGUE_MESSAGES.some((pattern) => pattern.test(message));
}

function isErrorOfGateway({ http, reading: { status = 0 } }: Exchange): boolean {
  // A node's response that was cut off is mistaken for a gateway's, so it does not count.
  const isCutOff = http?.incomplete === true;
  return status >= 300 && !isCutOff;
}

function isErrorReportedByNode({ reading: { status = 0, author, meaning } }: Exchange): boolean {
  if (status === 500) return true;
  const passesOnProviderError = author === 'provider' && status >= 400;
  // A failed rotation and a failed stream can have status 200, and report their error in the body.
  const hasErrorInBody = meaning.lastError !== undefined || meaning.streamError !== undefined;
  return passesOnProviderError || hasErrorInBody;
}

/**
 * Returns the class that more than half of the errors have, together with those errors. Vague errors are not counted.
 * Returns undefined if no class has a majority. Responses of the kind `no-error` can prevent a majority, but are never returned.
 *
 * @example
 * Of 5 errors, 3 say "Internal Server Error" and 2 say "Too many connections". The result is `connection-limit`, with those 2 errors.
 */
export function majorityErrorClass<Failure extends Exchange>(
  errors: readonly Failure[],
): { readonly id: QuotedErrorClass | 'unknown'; readonly errors: readonly Failure[] } | undefined {
  const reasons = errors.map(reasonOf);
  const countedReasons = reasons.filter((reason) => reason !== 'vague');
  const countOf = (wanted: Reason): number => countedReasons.filter((reason) => reason === wanted).length;
  const majority = uniq(countedReasons).find((reason) => countOf(reason) > countedReasons.length / 2);
  if (majority === undefined || majority === 'no-error') return undefined;
  return { id: majority, errors: errors.filter((_, index) => reasons[index] === majority) };
}

/** The messages of Python's built-in exceptions, beside those of the class `software`. A `KeyError` consists of its quoted key. */
const PYTHON_EXCEPTION =
  /^'async (for|with)' |object (has no attribute|has no len|is not (an )?(async )?(iterable|iterator|subscriptable)|does not support|can't be (used in|awaited)|cannot be interpreted)|is not JSON serializable|index out of range|indices must be integers|^can only concatenate|^unhashable type|values to unpack|^cannot (unpack|access local variable)|referenced before assignment|^invalid literal for|^could not convert string|argument must be |^expected str|by zero$|^maximum recursion depth|^'\w+'$/;

/** True if the error is a Python exception of the node. With a quoted HTTP status, or in a provider's error object, it may be the provider's. */
export function isExceptionOfNode(exchange: Exchange): boolean {
  const error = errorFieldsOf(exchange);
  if (error.status || errorInSuccessOf(exchange) !== undefined) return false;
  const errorClass = classifyError(error);
  return errorClass === 'software' || (errorClass === undefined && PYTHON_EXCEPTION.test(error.text));
}

/** True for the response that a node sends after an uncaught exception. The reason is only in the node's log. */
export const isBareServerError = ({ http }: Exchange): boolean => http?.status === 500 && http.body.trim() === 'Internal Server Error';

/** Matches what looks like a field of a chat request: a name with an underscore, such as `max_tokens`, or `temperature`. */
const REQUEST_FIELD = /\b[a-z]+(?:_[a-z]+)+\b|\btemperature\b/g;

export const URL_IN_TEXT = /https?:\/\/\S+/g;

const fieldsIn = (text: string): readonly string[] => text.match(REQUEST_FIELD) ?? [];

/**
 * Returns the first field that a provider's message names, if our request has none of the named fields. A node may have added it.
 *
 * @param configuredNames the names of providers, routes and models, which can look like fields
 * @example
 * The provider says "Unsupported parameter: max_tokens", and the request had only `model` and `messages`. The result is `max_tokens`.
 */
export function unsentFieldOf(exchange: Exchange, configuredNames: readonly string[]): string | undefined {
  const { body, chat } = exchange.request;
  if (body === undefined) return undefined;
  const text = errorTextOf(exchange);
  const message = quotedField(text, 'message') ?? text;
  const model = isPlainObject(body) ? String(body['model']) : '';
  const names = [...configuredNames, ...(chat?.providers ?? []), model].join(' ');
  const namedFields = difference(fieldsIn(message.replaceAll(URL_IN_TEXT, '')), fieldsIn(names));
  const sentJson = JSON.stringify(body);
  const someFieldWasSent = namedFields.some((field) => sentJson.includes(field));
  return someFieldWasSent ? undefined : namedFields[0];
}
