import type { Responded } from '../../contracts/exchange.js';
import { plural, unique } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from '../facts/gateway-responses.js';

/** Keeps a quotation short. */
const MAX_QUOTATION = 80;

/** Stands for bytes that are no text, once they were read as such. */
const NO_TEXT = '\ufffd';
/** The first bytes of gzip, read as text. */
const GZIP = '\u001f\ufffd\u0008';

function quoted({ http: { body }, reading }: Responded): string {
  if (body.startsWith(GZIP)) return 'with a compressed body that no header declares';
  // One may be a character that was cut in two.
  if (body.slice(0, MAX_QUOTATION).split(NO_TEXT).length > 2) return 'with a binary body';
  const said = reading.words.slice(0, MAX_QUOTATION);
  return said === '' ? 'an empty response' : `"${said}"`;
}

/** The responses in the words of whoever made them: `7 x HTTP 502 "502 Bad Gateway" (server: nginx)`. */
export function inTheirWords(exchanges: readonly Responded[]): string {
  const words = exchanges.map((exchange) => {
    const { http } = exchange;
    const server = http.headers['server'];
    return `HTTP ${http.status} ${quoted(exchange)}${server === undefined ? '' : ` (server: ${server})`}`;
  });
  const counts = unique(words).map((one) => ({ one, count: words.filter((other) => other === one).length }));
  const [first, ...more] = counts.toSorted((a, b) => b.count - a.count);
  const rest = more.reduce((sum, { count }) => sum + count, 0);
  return first === undefined ? '' : `${first.count} x ${first.one}${rest === 0 ? '' : ` and ${plural(rest, 'other')}`}`;
}

/** What failing results got, in the words of whoever made it; nothing where those were no errors and could be read. */
export function errorsInTheirWords(view: RunView, cases: readonly JudgedCase[]): readonly string[] {
  const errors = cases.flatMap((testCase) => {
    const exchange = decisiveExchange(view, testCase);
    return exchange !== undefined && (exchange.http.status >= 300 || testCase.verdict.code === 'garbage') ? exchange : [];
  });
  return errors.length === 0 ? [] : [`responses: ${inTheirWords(errors)}`];
}
