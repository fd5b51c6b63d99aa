import { groupBy } from 'es-toolkit';
import { type Exchange, httpExchanges } from '../../../contracts/exchange.js';
import type { CheckContext } from '../../../engine/check.js';
import { destinationName } from '../../../model/key.js';
import type { Observation, StoreWatch } from '../../../model/observation.js';
import { distanceIn } from '../../../patterns/distance.js';
import { netLengthMs } from '../../../patterns/time-spans.js';

/** A node that waits for a slow Redis loses at least this share of one reply's delay. The rest allows for jitter. */
const MIN_SHARE_OF_DELAY = 0.75;

const isReadOfRedis = ({ request, http }: Exchange): boolean =>
  request.to.kind === 'node' && request.needsCache === true && http?.status === 200;

/** Returns the quickest of each node's reads, without the distance. */
const quickestPerNodeMs = (reads: readonly Exchange[]): readonly number[] =>
  Object.values(groupBy(reads, ({ request }) => destinationName(request.to))).map((own) => Math.min(...own.map(netLengthMs)));

const statementMsOf = ({ outcome }: Observation): readonly number[] =>
  outcome.kind === 'answered' && outcome.answer.kind === 'sql' && outcome.answer.tookMs !== undefined ? [outcome.answer.tookMs] : [];

/**
 * Returns the round trip to Redis. It is no longer than the quickest reply, and is taken to be that to the nodes, unless their reads that
 * need Redis show otherwise.
 *
 * @example The nodes take 300 ms, and Redis 500 ms. If those reads take 310 ms, Redis is 500 ms away. If they take 900 ms, it is 300 ms
 * away and slow. If MySQL then takes 1 ms, nothing is far, and the nodes are slow themselves.
 */
export function redisDistanceMs(ctx: CheckContext, { medianMs, looks = [] }: StoreWatch, sent: Iterable<Observation>): number {
  const observations = [...sent];
  const exchanges = httpExchanges(observations);
  const nodes = distanceIn(ctx, exchanges);
  const quickestMs = Math.min(medianMs, ...looks.flatMap(([_sentMs, tookMs, _kind, failed]) => (failed ? [] : [tookMs])));
  const usualMs = Math.min(nodes.roundTripMs, quickestMs);
  const reads = exchanges.filter(isReadOfRedis);
  if (usualMs === 0 || reads.length === 0) return usualMs;
  const showsDelay = (distanceMs: number) => (readMs: number) => readMs >= MIN_SHARE_OF_DELAY * (quickestMs - distanceMs);
  if (!quickestPerNodeMs(nodes.mark(reads)).some(showsDelay(usualMs))) return quickestMs;
  const mysqlMs = Math.min(usualMs, ...observations.flatMap(statementMsOf));
  return quickestPerNodeMs(nodes.markGenerously(reads)).every(showsDelay(mysqlMs)) ? mysqlMs : usualMs;
}
