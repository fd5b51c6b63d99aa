import { readStream } from '../../contracts/event-stream.js';
import { dataStrings, failedWith } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { HttpResponse } from '../../model/observation.js';
import { decisiveExchange } from './exchanges.js';

/** These defects mean that only the end of a stream is missing. */
const TRUNCATION_DEFECTS: readonly string[] = ['no-last-chunk', 'no-terminator'];

/**
 * Decides whether a test case that failed with a malformed response (`garbage`) got a stream that was merely cut off.
 *
 * @example
 * A stream with one valid event and no `data: [DONE]` was cut off. A stream that ends with an error event was not.
 */
export function isCutStream(view: RunView, testCase: JudgedCase): boolean {
  if (!failedWith(testCase, 'garbage')) return false;
  const defects = dataStrings(testCase, 'defects');
  if (defects.length > 0) return defects.every((defect) => TRUNCATION_DEFECTS.includes(defect));
  // The check recorded no defects, so the response itself is parsed.
  const response = decisiveExchange(view, testCase)?.http;
  if (response === undefined || !isEventStream(response)) return false;
  return endsEarly(response);
}

const isEventStream = ({ status, headers }: HttpResponse): boolean =>
  status === 200 && headers['content-type']?.startsWith('text/event-stream') === true;

function endsEarly({ body, incomplete }: HttpResponse): boolean {
  // The last partial line is dropped, so that it does not count as malformed.
  const wholeLines = body.slice(0, body.lastIndexOf('\n') + 1);
  const { finished, malformed, error } = readStream(wholeLines);
  if (error !== undefined) return false;
  const lacksOnlyItsEnd = !finished && malformed === undefined;
  // `incomplete` means that the HTTP body ended before its announced length.
  return incomplete === true || lacksOnlyItsEnd;
}
