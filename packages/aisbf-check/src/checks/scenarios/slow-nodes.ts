import { groupBy, partition } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { destinationName } from '../../model/key.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { slownessOf } from '../../patterns/slowness.js';

/** Returns the nodes that are slow on every new connection while other nodes are not. Their other delays need no second explanation. */
export function slowNodesIn(all: readonly Exchange[]): ReadonlySet<string> {
  const reads = all.filter(({ request }) => request.to.kind === 'node' && request.fresh === true && request.chat === undefined);
  const byNode = Object.entries(groupBy(reads.filter(hasResponse), ({ request }) => destinationName(request.to)));
  const [slow, quick] = partition(byNode, ([, exchanges]) => exchanges.every(({ tookMs }) => isSlow(tookMs, 'response')));
  const controls = quick.flatMap(([, exchanges]) => exchanges);
  return new Set(slow.flatMap(([node, exchanges]) => (slownessOf(exchanges, controls) === undefined ? [] : node)));
}
