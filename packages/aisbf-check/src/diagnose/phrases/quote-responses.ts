import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { plural } from '../../model/plural.js';
import { mostFrequentResponse } from '../facts/error-responses.js';

const WITHOUT_TEXT = {
  empty: 'with an empty body',
  binary: 'with a binary body',
  compressed: 'with a compressed body that no header declares',
} as const;

/** Quotes the most frequent of these responses: `7 x HTTP 502 "502 Bad Gateway" (server: nginx)`. */
export function quoteResponses(exchanges: readonly ExchangeWithResponse[]): string {
  const response = mostFrequentResponse(exchanges);
  if (response === undefined) return '';
  const { count, status, body, quotation, server, challenge } = response;
  const otherCount = exchanges.length - count;
  return [
    `${count} x HTTP ${status}`,
    body === 'text' ? `"${quotation}"` : WITHOUT_TEXT[body],
    ...(challenge === undefined ? [] : [`with ${challenge}`]),
    ...(server === undefined ? [] : [`(server: ${server})`]),
    ...(otherCount === 0 ? [] : [`and ${plural(otherCount, 'other')}`]),
  ].join(' ');
}
