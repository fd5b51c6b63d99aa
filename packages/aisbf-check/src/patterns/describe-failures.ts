import type { DetectedPattern } from './sample.js';
import type { RequestSeries, Site } from './series.js';

/** Describes where requests went, such as "to aisbf-2 through the balancer". */
function describeSite([caller, callee]: Site): string {
  if (callee === undefined) return caller.kind === 'balancer' ? 'to the balancer' : `to ${caller.id}`;
  return caller.kind === 'balancer' ? `to ${callee.id} through the balancer` : `to ${caller.id} that need ${callee.id}`;
}

/** Returns the evidence for a pattern, such as "some requests to aisbf-2 failed, all in a row". A finding counts its failures elsewhere. */
export const describeFailures = ({ site }: RequestSeries, { detail }: DetectedPattern): string =>
  `some requests ${describeSite(site)} failed, ${detail}`;
