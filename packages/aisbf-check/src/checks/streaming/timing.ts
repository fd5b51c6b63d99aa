import type { HttpResponse } from '../../model/observation.js';
import { memoizePerObject } from '../../model/once.js';
import type { HttpRequest } from '../../model/probe-request.js';

// Compares the "spread" of streams, which is the time between the first and the last chunk, to find out whether a proxy buffers them.

/** If all chunks of a stream arrive within this many milliseconds, the stream may have been buffered. */
export const MIN_UNBUFFERED_SPREAD_MS = 50;
/** An unbuffered stream takes at least this share of the time that the same stream takes elsewhere. */
const MIN_UNBUFFERED_RATIO = 0.2;

/** The timing of a completed stream. `pieces` is the number of its chunks. */
export interface StreamTiming {
  /** The request that was sent. */
  readonly question: HttpRequest;
  readonly http: HttpResponse;
  readonly pieces: number;
  /** The time until the first chunk. */
  readonly firstMs: number;
  /** The time between the first and the last chunk. */
  readonly spreadMs: number;
  /** The longest wait between two chunks. */
  readonly maxGapMs: number;
}

export function streamTimingOf(request: HttpRequest, http: HttpResponse): StreamTiming {
  const { arrivalsMs = [] } = http;
  const [firstMs = 0] = arrivalsMs;
  const gaps = arrivalsMs.map((moment, index) => moment - (arrivalsMs[index - 1] ?? moment));
  const spreadMs = (arrivalsMs.at(-1) ?? firstMs) - firstMs;
  return { question: request, http, pieces: arrivalsMs.length, firstMs, spreadMs, maxGapMs: Math.max(0, ...gaps) };
}

/** Returns the longest spread among the streams. */
export const longestSpreadMs = (done: readonly StreamTiming[]): number => Math.max(0, ...done.map(({ spreadMs }) => spreadMs));

/** Whether the chunks arrived gradually. A buffer delivers them at once, and a stall of this process shows as one long gap. */
export const arrivedGradually = ({ spreadMs, maxGapMs }: StreamTiming): boolean =>
  spreadMs >= MIN_UNBUFFERED_SPREAD_MS && maxGapMs <= spreadMs / 2;

/** The result of comparing streams with the same streams elsewhere. */
export interface Comparison {
  /** The spread of the same stream elsewhere. Undefined if there is nothing to compare with. */
  readonly elsewhereMs: number | undefined;
  /** Whether the streams were buffered. */
  readonly isHeld: boolean;
}

/** Returns the shortest unbuffered spread. It is the most reliable one, because a stall of this process only lengthens a spread. */
function shortestOf(spreads: readonly number[]): number | undefined {
  const unbuffered = spreads.filter((spread) => spread >= MIN_UNBUFFERED_SPREAD_MS);
  return unbuffered.length === 0 ? undefined : Math.min(...unbuffered);
}

/**
 * Returns the 2 nodes with the shortest unbuffered spreads and the 2 with the longest spreads. A node is compared with the first entry that
 * is not itself, so 2 entries are enough.
 */
const ranked = memoizePerObject((spreads: ReadonlyMap<string, number>) => {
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
export function compareNode(node: string, spreads: ReadonlyMap<string, number>, done: readonly StreamTiming[]): Comparison {
  const { shortestUnbuffered, longest } = ranked(spreads);
  const firstSpreadOfOthers = (entries: typeof longest) => entries.find(([other]) => other !== node)?.[1];
  const shortest = firstSpreadOfOthers(shortestUnbuffered);
  if (shortest === undefined) return { elsewhereMs: firstSpreadOfOthers(longest), isHeld: false };
  const spreadMs = longestSpreadMs(done);
  return { elsewhereMs: shortest, isHeld: spreadMs < MIN_UNBUFFERED_SPREAD_MS && spreadMs < shortest * MIN_UNBUFFERED_RATIO };
}

/** Compares streams through the balancer with direct ones. It ignores streams from a node that itself delivers all chunks at once. */
export function compareBalancer(spreads: ReadonlyMap<string, number>, done: readonly StreamTiming[]): Comparison {
  const direct = [...spreads.values()];
  // If the serving node is unknown, every node must be unbuffered.
  const isUnbuffered = (node: string | undefined): boolean =>
    node === undefined
      ? direct.every((spread) => spread >= MIN_UNBUFFERED_SPREAD_MS)
      : (spreads.get(node) ?? 0) >= MIN_UNBUFFERED_SPREAD_MS;
  const comparable = done.filter(({ http }) => isUnbuffered(http.servedBy?.node));
  const shortest = shortestOf(direct);
  if (shortest === undefined || comparable.length === 0) return { elsewhereMs: undefined, isHeld: false };
  return { elsewhereMs: shortest, isHeld: comparable.every(({ spreadMs }) => spreadMs < shortest * MIN_UNBUFFERED_RATIO) };
}
