import { dataString, directCasesOn } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange, exchangesWith } from './exchanges.js';

/** An outage of a node is assumed to last at least this long. */
const MIN_OUTAGE_MS = 500;

/**
 * Decides whether a truncated response may be the start of an outage of its node, and no fault of its own. The node must be known to have
 * outages, and must have served no request right after that response.
 *
 * @example
 * A stream from aisbf-3 breaks off at 10.0 s, and the node next responds at 13.0 s: true. Had it served a request at 10.1 s: false.
 */
export function isCutByOutage(view: RunView, testCase: JudgedCase, node = ''): boolean {
  const cutAtMs = decisiveExchange(view, testCase)?.toMs;
  const caseShowingOutages = directCasesOn(view, node).find((nodeCase) => dataString(nodeCase, 'pattern') === 'outages');
  if (cutAtMs === undefined || caseShowingOutages === undefined) return false;
  // The node must stay silent for MIN_OUTAGE_MS, or until one of the requests that show its outages ends, whichever comes first.
  const laterEndTimesMs = requestEndTimesOf(view, caseShowingOutages).filter((endMs) => endMs >= cutAtMs);
  const silentUntilMs = Math.min(cutAtMs + MIN_OUTAGE_MS, ...laterEndTimesMs);
  const respondedMeanwhile = exchangesWith(view, node).some(({ fromMs, toMs }) => fromMs >= cutAtMs && toMs <= silentUntilMs);
  return !respondedMeanwhile;
}

/** Returns when each request that the result cites ended, in milliseconds since the run began. */
export function requestEndTimesOf(view: RunView, { verdict }: JudgedCase): readonly number[] {
  const observations = verdict.evidence.flatMap((key) => view.seen.get(key) ?? []);
  return observations.map(({ atMs, durationMs }) => atMs + durationMs);
}
