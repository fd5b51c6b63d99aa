import { readStream } from '../../contracts/event-stream.js';
import type { ExchangeWithResponse } from '../../contracts/exchange.js';
import { dataStrings, failedWith } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange } from './exchanges.js';

/** These defects mean that only the end of a stream is missing. */
const TRUNCATION_DEFECTS: readonly string[] = ['no-last-chunk', 'no-terminator'];

const isStream = ({ http }: ExchangeWithResponse): boolean =>
  http.status === 200 && http.headers['content-type']?.startsWith('text/event-stream') === true;

export function isCutStream(view: RunView, testCase: JudgedCase): boolean {
  if (!failedWith(testCase, 'garbage')) return false;
  const defects = dataStrings(testCase, 'defects');
  if (defects.length > 0) return defects.every((defect) => TRUNCATION_DEFECTS.includes(defect));
  // The check recorded no defects, so the response itself is parsed.
  const exchange = decisiveExchange(view, testCase);
  if (exchange === undefined || !isStream(exchange)) return false;
  const { body } = exchange.http;
  // The last partial line is dropped, so that it does not count as malformed.
  const { finished, malformed, error } = readStream(body.slice(0, body.lastIndexOf('\n') + 1));
  const endsEarly = !finished && malformed === undefined;
  return error === undefined && (exchange.http.incomplete === true || endsEarly);
}
