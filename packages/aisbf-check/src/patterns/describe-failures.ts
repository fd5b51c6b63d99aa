import type { DetectedPattern } from './sample.js';
import type { RequestSeries, Site } from './series.js';

/**
 * Describes where requests went. A site is one component, or the link from a caller to the component that it calls.
 *
 * @example The link from the balancer to aisbf-2 is "to aisbf-2 through the balancer". That from aisbf-2 to MySQL is "to aisbf-2
 * that need mysql".
 */
function describeSite(site: Site): string {
  if (site.length === 1) return site[0].kind === 'balancer' ? 'to the balancer' : `to ${site[0].id}`;
  const [caller, callee] = site;
  return caller.kind === 'balancer' ? `to ${callee.id} through the balancer` : `to ${caller.id} that need ${callee.id}`;
}

/** Returns a sentence such as "some requests to aisbf-2 failed, all in a row". The report states separately how many failed. */
export const describeFailures = ({ site }: RequestSeries, { detail }: DetectedPattern): string =>
  `some requests ${describeSite(site)} failed, ${detail}`;
