import { showsAuthor } from '../../contracts/author.js';
import { hasResponse, httpExchanges, type Responded } from '../../contracts/exchange.js';
import { groupedBy } from '../../judge/result-queries.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import { destinationName } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';
import { oncePer } from '../../model/once.js';

/**
 * Who made a response: a node, or something in front of it. What a balancer or a proxy says by itself is no failure of a node, an identity, a route or
 * a provider.
 */

const withAuthors = (observations: Iterable<Observation>): readonly Responded[] =>
  httpExchanges(observations)
    .filter(hasResponse)
    .filter(({ request }) => showsAuthor(request));

const exchangesByPlace = oncePer((view: RunView) =>
  groupedBy(
    withAuthors(view.seen.all()).toSorted((a, b) => a.fromMs - b.fromMs),
    ({ request }) => destinationName(request.to),
  ),
);

/** All responses that came from a node's address, or from the `balancer`'s, in the order in which they were requested. */
export const exchangesWith = (view: RunView, place: string): readonly Responded[] => exchangesByPlace(view).get(place) ?? [];

/** The decisive response of a result. */
export function decisiveExchange(view: RunView, { verdict: { evidence } }: JudgedCase): Responded | undefined {
  const observation = view.seen.get(evidence[0] ?? '');
  return observation === undefined ? undefined : withAuthors([observation])[0];
}

/** Whether something in front of the nodes made the decisive responses of these results, as far as they tell. */
export function areMadeByGateway(cases: readonly JudgedCase[]): boolean {
  const authors = cases.flatMap(({ basis }) => (basis?.status === undefined || basis.author === 'unknown' ? [] : basis.author));
  return authors.length > 0 && authors.every((author) => author === 'balancer' || author === 'proxy');
}
