import type { HttpResponse } from '../../../model/observation.js';
import { memoizePerObject } from '../../../model/once.js';
import type { HttpRequest } from '../../../model/probe-request.js';

/** If all chunks of a stream arrive within this many milliseconds, the stream may have been buffered. */
export const MIN_UNBUFFERED_SPREAD_MS = 50;
/** An unbuffered stream has at least this share of the spread that it is compared with. */
const MIN_UNBUFFERED_RATIO = 0.2;

/** `pieces` is the number of its chunks. */
export interface StreamTiming {
  readonly request: HttpRequest;
  readonly http: HttpResponse;
  readonly pieces: number;
  readonly firstMs: number;
  /** The time between the first and the last chunk. */
  readonly spreadMs: number;
  readonly maxGapMs: number;
}

export function streamTimingOf(request: HttpRequest, http: HttpResponse): StreamTiming {
  const { arrivalsMs = [] } = http;
  const [firstMs = 0] = arrivalsMs;
  const gaps = arrivalsMs.map((moment, index) => moment - (arrivalsMs[index - 1] ?? moment));
  const spreadMs = (arrivalsMs.at(-1) ?? firstMs) - firstMs;
  return { request, http, pieces: arrivalsMs.length, firstMs, spreadMs, maxGapMs: Math.max(0, ...gaps) };
}

export const longestSpreadMs = (streams: readonly StreamTiming[]): number => Math.max(0, ...streams.map(({ spreadMs }) => spreadMs));

/** Whether the chunks arrived gradually. A buffer delivers them at once, and a stall of this process shows as one long gap. */
export const arrivedGradually = ({ spreadMs, maxGapMs }: StreamTiming): boolean =>
  spreadMs >= MIN_UNBUFFERED_SPREAD_MS && maxGapMs <= spreadMs / 2;

export const arrivedAtOnce = ({ spreadMs }: StreamTiming): boolean => spreadMs < MIN_UNBUFFERED_SPREAD_MS;

export const isHeldBeside = (streams: readonly StreamTiming[], controlSpreadMs: number): boolean =>
  controlSpreadMs >= MIN_UNBUFFERED_SPREAD_MS && longestSpreadMs(streams) < controlSpreadMs * MIN_UNBUFFERED_RATIO;

export interface Comparison {
  /** The spread on the other nodes. Undefined if there is nothing to compare with. */
  readonly elsewhereMs: number | undefined;
  readonly isHeld: boolean;
}

/** Returns the shortest unbuffered spread. It is the most reliable one, because a stall of this process only lengthens a spread. */
function shortestUnbufferedSpread(spreads: readonly number[]): number | undefined {
  const unbuffered = spreads.filter((spread) => spread >= MIN_UNBUFFERED_SPREAD_MS);
  return unbuffered.length === 0 ? undefined : Math.min(...unbuffered);
}

/**
 * Returns the 2 nodes with the shortest unbuffered spreads, and the 2 nodes with the longest spreads.
 * Each list keeps 2 nodes because a node is never compared with itself.
 */
const extremeSpreads = memoizePerObject((spreads: ReadonlyMap<string, number>) => {
  const ascending = [...spreads].sort(([, a], [, b]) => a - b);
  return {
    shortestUnbuffered: ascending.filter(([, spread]) => spread >= MIN_UNBUFFERED_SPREAD_MS).slice(0, 2),
    longest: ascending.slice(-2).reverse(),
  };
});

/**
 * Compares the streams of one node with the same streams on the other nodes.
 * @param spreads the longest spread of each node
 */
export function compareNode(node: string, spreads: ReadonlyMap<string, number>, streams: readonly StreamTiming[]): Comparison {
  const { shortestUnbuffered, longest } = extremeSpreads(spreads);
  const firstSpreadOfOthers = (entries: typeof longest) => entries.find(([other]) => other !== node)?.[1];
  const shortest = firstSpreadOfOthers(shortestUnbuffered);
  if (shortest === undefined) return { elsewhereMs: firstSpreadOfOthers(longest), isHeld: false };
  const spreadMs = longestSpreadMs(streams);
  return { elsewhereMs: shortest, isHeld: spreadMs < MIN_UNBUFFERED_SPREAD_MS && spreadMs < shortest * MIN_UNBUFFERED_RATIO };
}

/**
 * Compares the streams through the balancer with the streams that came directly from the nodes.
 * A stream is ignored if the node that served it delivers all chunks at once even without the balancer.
 */
export function compareBalancer(spreadByNode: ReadonlyMap<string, number>, streams: readonly StreamTiming[]): Comparison {
  const directSpreads = [...spreadByNode.values()];
  // If the serving node is unknown, every node must be unbuffered.
  const isUnbuffered = (node: string | undefined): boolean =>
    node === undefined
      ? directSpreads.every((spread) => spread >= MIN_UNBUFFERED_SPREAD_MS)
      : (spreadByNode.get(node) ?? 0) >= MIN_UNBUFFERED_SPREAD_MS;
  const comparable = streams.filter(({ http }) => isUnbuffered(http.servedBy?.node));
  const shortest = shortestUnbufferedSpread(directSpreads);
  if (shortest === undefined || comparable.length === 0) return { elsewhereMs: undefined, isHeld: false };
  return { elsewhereMs: shortest, isHeld: comparable.every(({ spreadMs }) => spreadMs < shortest * MIN_UNBUFFERED_RATIO) };
}
