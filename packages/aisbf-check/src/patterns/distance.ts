import { groupBy, mapValues, partition } from 'es-toolkit';
import type { Cluster } from '../cluster-file/cluster.js';
import { type Exchange, hasResponse } from '../contracts/exchange.js';
import { destinationName } from '../model/key.js';
import type { Destination, HttpRequest } from '../model/probe-request.js';
import { isSlow } from './slow-thresholds.js';

// From another continent, every request takes 300 ms longer, and one on a new connection up to 4 times that. The checks that measure time
// leave this share out, so that it neither makes a component seem slow nor hides one that is.

/** A shorter round trip is ignored. It is too small for any threshold, and may be the work of a busy machine. */
const MIN_ROUND_TRIP_MS = 25;
/** No place on Earth is farther away, so a target whose handshake suggests a longer round trip is slow. */
const MAX_OWN_ROUND_TRIP_MS = 400;
/** A handshake that explains less than this share of a response may only have waited in a queue. */
const MIN_SHARE_OF_DISTANCE = 0.4;
/** TCP needs 1 round trip to connect. TLS 1.3 needs 1 more, and TLS 1.2 needs 2. */
const HANDSHAKE_TRIPS = { plain: { min: 1, max: 1 }, tls: { min: 2, max: 3 } } as const;

/** The network latency between this machine and the cluster, which every request includes. */
export interface Distance {
  /** The round trip to the nearest node, or 0 if that node is near. */
  readonly roundTripMs: number;
  /** Sets `distanceMs` of each exchange. A request that does not demand a new connection is taken to have used an open one. */
  mark<T extends Exchange>(exchanges: readonly T[]): readonly T[];
  /** Does the same, but allows for a new connection in every request. Use it where single late responses count. */
  markGenerously<T extends Exchange>(exchanges: readonly T[]): readonly T[];
}

/** The context of a check has these fields. */
interface Run {
  readonly cluster: Cluster;
  readonly legacyDistance?: true;
}

const NO_DISTANCE: Distance = { roundTripMs: 0, mark: (exchanges) => exchanges, markGenerously: (exchanges) => exchanges };

/** The durations of a request on an open connection, and on a new one. */
interface Durations {
  readonly openMs: number;
  readonly newMs: number;
}

const isFresh = ({ fresh }: HttpRequest): boolean => fresh === true;

const quickestMs = (exchanges: readonly Exchange[]): number =>
  exchanges.reduce((least, { http }) => Math.min(least, http?.headersMs ?? least), Number.POSITIVE_INFINITY);

/** A duration is infinite if no such request got a response. */
function quickestOf(exchanges: readonly Exchange[]): Durations {
  const [fresh, pooled] = partition(exchanges, ({ request }) => isFresh(request));
  return { openMs: quickestMs(pooled), newMs: quickestMs(fresh) };
}

const ignoringShort = (ms: number): number => (Number.isFinite(ms) && ms >= MIN_ROUND_TRIP_MS ? ms : 0);

function handshakeTripsTo(cluster: Cluster, to: Destination): { readonly min: number; readonly max: number } {
  const url = to.kind === 'node' ? cluster.nodes.find(({ id }) => id === to.id)?.url : cluster.entry?.url;
  const { min, max } = HANDSHAKE_TRIPS[url?.startsWith('https:') ? 'tls' : 'plain'];
  // A proxy needs 1 more round trip for its tunnel.
  return { min, max: cluster.proxy === undefined ? max : max + 1 };
}

/**
 * Works out what the distance costs a request to one target. A handshake tells a far target from a slow one: distance delays each of its
 * round trips, whereas a slow target delays only the response.
 *
 * @param nodes the quickest responses of all nodes
 * @example The nearest node takes 100 ms. Another takes 300 ms on an open connection. If it takes 600 ms on a new one, it is 300 ms away.
 * If it takes 400 ms, it is 100 ms away and 200 ms slower.
 */
function costsOf(cluster: Cluster, to: Destination, quickest: Durations, nodes: Durations, nearestMs: number): Durations {
  const trips = handshakeTripsTo(cluster, to);
  const handshakeMs = Number.isFinite(quickest.newMs) ? Math.max(0, quickest.newMs - quickest.openMs) : 0;
  const ownRoundTripMs = ignoringShort(Math.min(quickest.openMs, handshakeMs / trips.min));
  const isPlausible = ownRoundTripMs <= MAX_OWN_ROUND_TRIP_MS && ownRoundTripMs >= MIN_SHARE_OF_DISTANCE * quickest.openMs;
  const roundTripMs = Math.max(nearestMs, isPlausible ? ownRoundTripMs : 0);
  if (to.kind !== 'node') {
    // The balancer is often reached over another network than the nodes, so its way may be twice as long.
    const detourMs = Math.min(nearestMs, MAX_OWN_ROUND_TRIP_MS);
    const openMs = Math.min(quickest.openMs, quickest.newMs, Math.max(roundTripMs, nearestMs + detourMs));
    const hasReusedConnection = handshakeMs >= detourMs / 2;
    const connectMs = Math.min(trips.max * openMs, hasReusedConnection ? handshakeMs : Number.POSITIVE_INFINITY);
    return { openMs, newMs: Math.min(quickest.newMs, openMs + connectMs) };
  }
  // In a short run a node may never get a request on an open connection, so the handshakes of the other nodes count too.
  const usualHandshakeMs = Math.max(handshakeMs, nodes.newMs - nearestMs);
  // The balancer may use the same link, so a node that is many times farther away than the nearest one counts as slow.
  const openMs = isSlow(roundTripMs, 'response', nearestMs) ? nearestMs : roundTripMs;
  return { openMs, newMs: Math.min(quickest.newMs, openMs + Math.min(usualHandshakeMs, trips.max * roundTripMs)) };
}

/** Measures the distance by the quickest responses of a run. Even a busy machine or cluster serves one of many requests without delay. */
export function distanceIn({ cluster, legacyDistance }: Run, exchanges: readonly Exchange[]): Distance {
  if (legacyDistance) return NO_DISTANCE;
  const reads = exchanges.filter(hasResponse).filter(({ request }) => request.chat === undefined);
  const nodes = quickestOf(reads.filter(({ request }) => request.to.kind === 'node'));
  const roundTripMs = ignoringShort(Math.min(nodes.openMs, nodes.newMs));
  const byTarget = groupBy(reads, ({ request }) => destinationName(request.to));
  const costsByTarget = mapValues(byTarget, (own) => own[0] && costsOf(cluster, own[0].request.to, quickestOf(own), nodes, roundTripMs));
  if (Object.values(costsByTarget).every((costs) => !costs?.openMs && !costs?.newMs)) return NO_DISTANCE;
  const marker =
    (opensConnection: (request: HttpRequest) => boolean) =>
    <T extends Exchange>(unmarked: readonly T[]): readonly T[] =>
      unmarked.map((exchange) => {
        const { openMs = roundTripMs, newMs = roundTripMs } = costsByTarget[destinationName(exchange.request.to)] ?? {};
        return { ...exchange, distanceMs: opensConnection(exchange.request) ? newMs : openMs };
      });
  return { roundTripMs, mark: marker(isFresh), markGenerously: marker(() => true) };
}
