import { showsAuthor } from '../../contracts/author.js';
import type { Exchange } from '../../contracts/exchange.js';
import { isFailedCase } from '../../judge/result-queries.js';
import type { RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import { memoizePerObject } from '../../model/once.js';
import { isGatewayStatus } from '../../model/status-pattern.js';
import { sentExchanges } from './exchanges.js';

// A test can pass, or stay without a result, although some of its requests failed. So a sentence about requests must count requests.

/** Returns every request that was sent to a node or to the `balancer`, whether or not a test judged it. */
export const sentTo = (view: RunView, target: string): readonly Exchange[] =>
  sentExchanges(view).filter(({ request }) => destinationName(request.to) === target);

/** True if the request got no response, or a gateway's server error. */
export function isLostAtGateway({ request, http, lost, reading }: Exchange): boolean {
  if (http === undefined) return lost !== 'observer';
  // A gateway's page looks like a page of the dashboard, so there the status decides.
  return showsAuthor(request) ? reading.isFromGateway && http.status >= 500 : isGatewayStatus(http.status);
}

const keysOfFailures = memoizePerObject(
  (view: RunView) => new Set(view.cases.filter(isFailedCase).map(({ result }) => result.evidence[0])),
);

/** A node's own 4xx is a success unless it failed a test, because many requests of a run are invalid on purpose. */
export function hasSucceeded(view: RunView, { request, http, reading }: Exchange): boolean {
  if (http === undefined || keysOfFailures(view).has(request.key)) return false;
  return http.status < (reading.isFromGateway ? 400 : 500);
}
