import { type Exchange, httpExchanges } from '../../contracts/exchange.js';
import { destinationName } from '../../model/key.js';
import type { Observation } from '../../model/observation.js';
import { pathRoot } from '../../model/path-root.js';
import { isUninformative } from '../../patterns/series.js';

/** Returns the direct requests to nodes whose outcome says something about the node. */
export const nodeExchanges = (observations: Iterable<Observation>): readonly Exchange[] =>
  httpExchanges(observations).filter((one) => one.request.to.kind === 'node' && !isUninformative(one));

/** Groups the requests by node, in sending order. */
export function trafficOf(observations: Iterable<Observation>): ReadonlyMap<string, readonly Exchange[]> {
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

/** Returns the method and the start of the path, such as `POST /api/v1`. */
const kindOf = ({ request: { method, path } }: Exchange): string => `${method} ${pathRoot(path)}`;

/**
 * True if the failures depend on the kind of request rather than on time or load: no request of a failing kind ever succeeded, while other
 * kinds succeeded between the failures.
 */
export function isDecidedByKind(exchanges: readonly Exchange[], fails: (sent: Exchange) => boolean): boolean {
  const served = new Set(exchanges.filter((sent) => sent.http !== undefined && !fails(sent)).map(kindOf));
  if (exchanges.some((sent) => fails(sent) && served.has(kindOf(sent)))) return false;
  const first = exchanges.findIndex(fails);
  const last = exchanges.findLastIndex(fails);
  return exchanges.slice(first, last).some((sent) => sent.http !== undefined && !fails(sent));
}
