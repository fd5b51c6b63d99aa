import { uniqBy } from 'es-toolkit';
import { completionDetails } from '../contracts/completion-details.js';
import type { ExchangeWithResponse } from '../contracts/exchange.js';
import { omitUndefined } from '../model/omit-undefined.js';
import type { ForcedCallDefect } from '../model/spec-result.js';
import { withFields } from '../model/with-fields.js';
import type { SpecResult } from './call-result.js';
import { parsedOrUndefined, quote } from './expect/values.js';

const MAX_CALLS = 3;

/** JSON is easier to read without the escapes of a string. */
const quoteAsJson = (text: string): string => quote(parsedOrUndefined(text) ?? text);

/** Returns the parts of a reply that no mismatch quotes. */
function unquotedReply({ http, reading }: ExchangeWithResponse, receivedValues: readonly string[]): string {
  const { text = '' } = reading.meaning;
  const isQuoted = receivedValues.some((value) => value.includes(quote(text)) || value === quoteAsJson(text));
  const { toolCalls } = completionDetails(http);
  return [
    ...(text === '' || isQuoted ? [] : [quoteAsJson(text)]),
    ...toolCalls.slice(0, MAX_CALLS).map((call) => `${call.name}(${quoteAsJson(call.arguments)})`),
    ...(toolCalls.length > MAX_CALLS ? [`and ${toolCalls.length - MAX_CALLS} more`] : []),
  ].join(', ');
}

/**
 * Adds the reply and the further mismatches to the result of a wrong completion, so that one billed run shows all that needs correcting.
 * They stay out of the reason, which findings and alerts quote.
 */
export function withChatDetails(
  result: SpecResult,
  problems: readonly SpecResult[],
  exchange: ExchangeWithResponse | undefined,
  forcedCall: ForcedCallDefect | undefined,
): SpecResult {
  if (result.status !== 'fail' || exchange?.request.chat === undefined || exchange.reading.meaning.code !== 'completed') return result;
  const failures = uniqBy([result, ...problems.filter(({ status }) => status === 'fail')], ({ reason }) => reason);
  const mismatches = failures.map(({ data }) => ({ expected: String(data.expected), received: String(data.received) }));
  const reply =
    result.code === 'too-slow'
      ? ''
      : unquotedReply(
          exchange,
          mismatches.map(({ received }) => received),
        );
  const details = { ...(mismatches.length > 1 && { otherMismatches: mismatches.slice(1) }), ...(reply !== '' && { reply }) };
  return { ...result, data: withFields(result.data, { ...details, ...omitUndefined({ forcedCall }) }) };
}
