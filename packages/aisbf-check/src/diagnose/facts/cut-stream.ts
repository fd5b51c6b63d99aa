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
 * A stream that stops after valid chunks, with no finish reason and no `data: [DONE]`, was cut off.
 * A stream that ends with an error event was not.
 */
export function isCutStream(view: RunView, judged: JudgedCase): boolean {
  if (!failedWith(judged, 'garbage')) return false;
  // Only the check `streaming` records the defects of a stream. For a result without them, the response itself is parsed.
  const defects = dataStrings(judged, 'defects');
  if (defects.length > 0) return defects.every((defect) => TRUNCATION_DEFECTS.includes(defect));
  const response = decisiveExchange(view, judged)?.http;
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
  // The HTTP body ended before its announced length, so it was cut off whatever it holds.
  if (incomplete === true) return true;
  return !finished && malformed === undefined;
}
