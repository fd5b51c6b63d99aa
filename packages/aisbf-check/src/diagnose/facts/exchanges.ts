import { showsAuthor } from '../../contracts/author.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';

// A gateway's own error must not be blamed on a node, an identity, a route or a provider.

export const sentExchanges = memoizePerObject((view: RunView) => httpExchanges(view.seen.all()));

/** Some kinds of request never show who produced the response. */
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

export function decisiveExchange(view: RunView, { verdict: { evidence } }: JudgedCase): ExchangeWithResponse | undefined {
  const [decidingKey = ''] = evidence;
  const observation = view.seen.get(decidingKey);
  return observation === undefined ? undefined : attributableExchanges([observation])[0];
}

/** True if gateways produced the responses of these test cases. Responses of unknown origin are ignored, but at least 1 must be known. */
export function areMadeByGateway(cases: readonly JudgedCase[]): boolean {
  const withStatus = cases.map(({ basis }) => basis).filter((basis) => basis?.status !== undefined);
  const authors = withStatus.map((basis) => basis?.author).filter((author) => author !== 'unknown');
  return authors.length > 0 && authors.every((author) => author === 'balancer' || author === 'proxy');
}
