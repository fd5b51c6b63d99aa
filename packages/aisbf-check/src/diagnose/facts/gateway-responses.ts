import { showsAuthor } from '../../contracts/author.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';

/**
 * These functions help to find who produced a response: a node, or a gateway (balancer or proxy) in front of it. An error that a gateway
 * produces is no failure of a node, an identity, a route or a provider.
 */

/** Returns the HTTP exchanges that have a response, and whose kind of request lets us tell who produced that response. */
const attributableExchanges = (observations: Iterable<Observation>): readonly ExchangeWithResponse[] =>
  httpExchanges(observations)
    .filter(hasResponse)
    .filter(({ request }) => showsAuthor(request));

const exchangesByTarget = memoizePerObject((view: RunView) =>
  groupedBy(
    attributableExchanges(view.seen.all()).toSorted((a, b) => a.fromMs - b.fromMs),
    ({ request }) => destinationName(request.to),
  ),
);

/** Returns all responses from a target (a node id or `balancer`), in the order of their requests. */
export const exchangesWith = (view: RunView, target: string): readonly ExchangeWithResponse[] => exchangesByTarget(view).get(target) ?? [];

/** Returns the request and response that decided a test case: the first item of its evidence. */
export function decisiveExchange(view: RunView, { verdict: { evidence } }: JudgedCase): ExchangeWithResponse | undefined {
  const [decidingKey = ''] = evidence;
  const observation = view.seen.get(decidingKey);
  return observation === undefined ? undefined : attributableExchanges([observation])[0];
}

/** True if a gateway produced all deciding responses whose origin is known, and there is at least one. */
export function areMadeByGateway(cases: readonly JudgedCase[]): boolean {
  // The `basis` of a test case sums up the responses behind its result.
  const withStatus = cases.map(({ basis }) => basis).filter((basis) => basis?.status !== undefined);
  const authors = withStatus.map((basis) => basis?.author).filter((author) => author !== 'unknown');
  return authors.length > 0 && authors.every((author) => author === 'balancer' || author === 'proxy');
}
