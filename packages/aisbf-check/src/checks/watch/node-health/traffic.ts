import { type Exchange, httpExchanges } from '../../../contracts/exchange.js';
import { destinationName } from '../../../model/key.js';
import type { Observation } from '../../../model/observation.js';
import { pathRoot } from '../../../model/path-root.js';
import { isUninformative } from '../../../patterns/series.js';

/** Returns the requests that went to a node directly, except those whose outcome says nothing about the node's health. */
export const nodeExchanges = (observations: Iterable<Observation>): readonly Exchange[] =>
  httpExchanges(observations).filter((exchange) => exchange.request.to.kind === 'node' && !isUninformative(exchange));

/** Each node's requests are in sending order. */
export function exchangesByNodeOf(observations: Iterable<Observation>): ReadonlyMap<string, readonly Exchange[]> {
  const byNode = new Map<string, Exchange[]>();
  for (const exchange of nodeExchanges(observations)) {
    const node = destinationName(exchange.request.to);
    const exchanges = byNode.get(node);
    if (exchanges === undefined) byNode.set(node, [exchange]);
    else exchanges.push(exchange);
  }
  for (const exchanges of byNode.values()) exchanges.sort((a, b) => a.fromMs - b.fromMs);
  return byNode;
}

const kindOf = ({ request: { method, path } }: Exchange): string => `${method} ${pathRoot(path)}`;

/**
 * True if the failures depend on the kind of request rather than on time or load. Two things must hold: the failing kinds never succeeded,
 * and other kinds succeeded between the first and the last failure.
 */
export function failsByRequestKind(exchanges: readonly Exchange[], fails: (exchange: Exchange) => boolean): boolean {
  const succeeds = (exchange: Exchange): boolean => exchange.http !== undefined && !fails(exchange);
  const servedKinds = new Set(exchanges.filter(succeeds).map(kindOf));
  if (exchanges.some((exchange) => fails(exchange) && servedKinds.has(kindOf(exchange)))) return false;
  const firstFailureIndex = exchanges.findIndex(fails);
  const lastFailureIndex = exchanges.findLastIndex(fails);
  return exchanges.slice(firstFailureIndex, lastFailureIndex).some(succeeds);
}
