import { groupBy, partition } from 'es-toolkit';
import { type Exchange, hasResponse } from '../../contracts/exchange.js';
import { destinationName } from '../../model/key.js';
import { SLOW_MS, slownessOf } from '../../patterns/slowness.js';

/** Nodes that are late on every new connection while others are not. Their delays are no reason to look for a second cause. */
export function slowNodesIn(all: readonly Exchange[]): ReadonlySet<string> {
  const reads = all.filter(({ request }) => request.to.kind === 'node' && request.fresh === true && request.chat === undefined);
  const byNode = Object.entries(groupBy(reads.filter(hasResponse), ({ request }) => destinationName(request.to)));
  const [slow, quick] = partition(byNode, ([, own]) => own.every(({ tookMs }) => tookMs >= SLOW_MS));
  const controls = quick.flatMap(([, own]) => own);
  return new Set(slow.flatMap(([node, own]) => (slownessOf(own, controls) === undefined ? [] : node)));
}
