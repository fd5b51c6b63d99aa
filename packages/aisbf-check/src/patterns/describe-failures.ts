import { type DetectedPattern, failuresIn } from './sample.js';
import type { RequestSeries, Site } from './series.js';

/** Describes where requests went, such as "to aisbf-2 through the balancer". */
function describeSite([caller, callee]: Site): string {
  if (callee === undefined) return caller.kind === 'balancer' ? 'to the balancer' : `to ${caller.id}`;
  return caller.kind === 'balancer' ? `to ${callee.id} through the balancer` : `to ${caller.id} that need ${callee.id}`;
}

/** Returns the evidence for a pattern of failures, such as "5 of 61 requests to aisbf-2 failed, all in a row". */
export const describeFailures = ({ site, samples }: RequestSeries, { detail }: DetectedPattern): string =>
  `${failuresIn(samples).length} of ${samples.length} requests ${describeSite(site)} failed, ${detail}`;
