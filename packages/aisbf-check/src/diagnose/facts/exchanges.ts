import { type Author, showsAuthor } from '../../contracts/author.js';
import { type ExchangeWithResponse, hasResponse, httpExchanges } from '../../contracts/exchange.js';
import { mapByKnownKey } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';

// An exchange is one recorded HTTP request with its response. The author of a response is the component that produced it: a node,
// a provider, a store, or a gateway (the balancer, or a proxy in front of a node).

/** Returns every HTTP request that the run sent, whether or not it got a response. */
export const sentExchanges = memoizePerObject((view: RunView) => httpExchanges(view.responses.all()));

/**
 * Keeps the exchanges that are attributable: they have a response whose author can be recognised. That excludes a response to HEAD, which
 * has no body, and a page of a node's dashboard, which is HTML like a gateway's error page.
 */
function attributableExchanges(observations: Iterable<Observation>): readonly ExchangeWithResponse[] {
  const withResponse = httpExchanges(observations).filter(hasResponse);
  return withResponse.filter(({ request }) => showsAuthor(request));
}

const exchangesByTarget = memoizePerObject((view: RunView) => {
  const oldestFirst = attributableExchanges(view.responses.all()).toSorted((a, b) => a.fromMs - b.fromMs);
  return mapByKnownKey(oldestFirst, ({ request }) => destinationName(request.to));
});

/** Returns the attributable responses from a target (a node id or `balancer`), in the order of their requests. */
export const exchangesWith = (view: RunView, target: string): readonly ExchangeWithResponse[] => exchangesByTarget(view).get(target) ?? [];

/** Returns the exchange that decided a test case (the first that its result cites), if it has an attributable response. */
export function decisiveExchange(view: RunView, { result: { evidence } }: JudgedCase): ExchangeWithResponse | undefined {
  const [decidingKey = ''] = evidence;
  const observation = view.responses.get(decidingKey);
  return observation === undefined ? undefined : attributableExchanges([observation])[0];
}

/**
 * True if gateways produced the deciding responses of these test cases. A gateway's own error must not be blamed on a node, an identity,
 * a route or a provider. Test cases without a response or with an unknown author are ignored, but at least 1 must remain.
 *
 * @example
 * It is true for two 502 pages of the balancer and one timeout. It is false if one test case got a node's 500.
 */
export function areMadeByGateway(cases: readonly JudgedCase[]): boolean {
  // `basis` describes the deciding response. It has no status if no response arrived.
  const withResponse = cases.filter(({ basis }) => basis?.status !== undefined);
  const authors = withResponse.map(({ basis }) => basis?.author);
  const knownAuthors = authors.filter((author) => author !== 'unknown');
  return knownAuthors.length > 0 && knownAuthors.every(isGateway);
}

const isGateway = (author: Author | undefined): boolean => author === 'balancer' || author === 'proxy';
