import { groupBy, partition } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { destinationName } from '../../model/key.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { detectConstantSlowness } from '../../patterns/slowness.js';
import { netLengthMs } from '../../patterns/time-spans.js';

/**
 * Returns the nodes that are slow on every new connection while other nodes are not. That already explains any other delay of such a node.
 */
export function slowNodesIn(all: readonly Exchange[]): ReadonlySet<string> {
  const reads = all.filter(({ request }) => {
    const usesNewConnection = request.fresh === true;
    return request.to.kind === 'node' && usesNewConnection && request.chat === undefined;
  });
  const byNode = Object.entries(groupBy(reads.filter(hasResponse), ({ request }) => destinationName(request.to)));
  const [slow, quick] = partition(byNode, ([, exchanges]) => exchanges.every((exchange) => isSlow(netLengthMs(exchange), 'response')));
  const quickExchanges = quick.flatMap(([, exchanges]) => exchanges);
  const clearlySlower = slow.filter(([, exchanges]) => detectConstantSlowness(exchanges, quickExchanges) !== undefined);
  return new Set(clearlySlower.map(([node]) => node));
}
