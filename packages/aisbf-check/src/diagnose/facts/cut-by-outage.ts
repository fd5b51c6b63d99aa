import { dataString, directCasesOn } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { decisiveExchange, exchangesWith } from './exchanges.js';

/** An outage of a node is assumed to last at least this long. */
const MIN_OUTAGE_MS = 500;

/**
 * Decides whether a truncated response may be the start of an outage of its node, and no separate fault. The node must be known to have
 * outages, and must have served no request right after that response. `node` is undefined if the balancer did not name it.
 *
 * @example
 * aisbf-3 has outages. Its stream breaks off at 10.0 s, and it next responds at 13.0 s: true. Had it served a request at 10.1 s: false.
 */
export function isCutByOutage(view: RunView, judged: JudgedCase, node: string | undefined): boolean {
  if (node === undefined) return false;
  const cutAtMs = decisiveExchange(view, judged)?.toMs;
  const outageCase = directCasesOn(view, node).find((nodeCase) => dataString(nodeCase, 'pattern') === 'outages');
  if (cutAtMs === undefined || outageCase === undefined) return false;
  // That test case cites the requests that were lost in the outages. A loss after the cut confirms the outage, so the node need only stay
  // silent until then, and for MIN_OUTAGE_MS at most.
  const laterLossesMs = requestEndTimesOf(view, outageCase).filter((endMs) => endMs >= cutAtMs);
  const silentUntilMs = Math.min(cutAtMs + MIN_OUTAGE_MS, ...laterLossesMs);
  const respondedMeanwhile = exchangesWith(view, node).some(({ fromMs, toMs }) => fromMs >= cutAtMs && toMs <= silentUntilMs);
  return !respondedMeanwhile;
}

/** Returns when each request that the result cites ended, in milliseconds since the run began. */
export function requestEndTimesOf(view: RunView, { result }: JudgedCase): readonly number[] {
  const observations = result.evidence.flatMap((key) => view.responses.get(key) ?? []);
  return observations.map(({ atMs, durationMs }) => atMs + durationMs);
}
