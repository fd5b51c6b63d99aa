import { maxBy } from 'es-toolkit';
import type { Responded } from '../../contracts/exchange.js';
import { groupedBy, hasCode } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './gateway-responses.js';

const MAX_QUOTATION_LENGTH = 80;

/** UTF-8 decoding puts this character in the place of bytes that are no text. */
const REPLACEMENT_CHARACTER = '\ufffd';
/** The first bytes of gzip, decoded as text. */
const GZIP_SIGNATURE = '\u001f\ufffd\u0008';

/** A response, reduced to what a finding quotes. */
export interface QuotedResponse {
  readonly status: number;
  readonly body: 'text' | 'empty' | 'binary' | 'compressed';
  /** The beginning of what it says, if the body is text. */
  readonly quotation?: string;
  readonly server: string | undefined;
}

function quote({ http: { status, body, headers }, reading }: Responded): QuotedResponse {
  const response = { status, server: headers['server'] };
  if (body.startsWith(GZIP_SIGNATURE)) return { ...response, body: 'compressed' };
  // A single replacement character may be a character that was cut in two.
  if (body.slice(0, MAX_QUOTATION_LENGTH).split(REPLACEMENT_CHARACTER).length > 2) return { ...response, body: 'binary' };
  const quotation = reading.words.slice(0, MAX_QUOTATION_LENGTH);
  return quotation === '' ? { ...response, body: 'empty' } : { ...response, body: 'text', quotation };
}

/** The response that came most often, and how often it came. Of equally frequent ones, the earliest is taken. */
export function mostFrequentResponse(exchanges: readonly Responded[]): (QuotedResponse & { readonly count: number }) | undefined {
  const groups = groupedBy(exchanges.map(quote), (response) => JSON.stringify(response));
  const largest = maxBy([...groups.values()], (group) => group.length);
  return largest?.[0] && { ...largest[0], count: largest.length };
}

/** The decisive responses of these results, where they are errors or could not be parsed. */
export const errorResponsesOf = (view: RunView, cases: readonly JudgedCase[]): readonly Responded[] =>
  cases.flatMap((testCase) => {
    const exchange = decisiveExchange(view, testCase);
    return exchange !== undefined && (exchange.http.status >= 300 || hasCode(testCase, 'garbage')) ? exchange : [];
  });
