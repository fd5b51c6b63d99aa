import { isSlow, type SlowThreshold } from './slow-thresholds.js';
import { netLengthMs, overlapsOrJustPrecedes, spanLengthMs, type TimeSpan } from './time-spans.js';

/** A component is called slow only after this many slow responses. Fewer may all come from one pause. */
export const MIN_SLOW_RESPONSES = 6;

/**
 * Callers demand this many slow responses instead if the node is busy with the chats of applications. About half of the requests have to
 * wait there, so chance makes 20 in a row wait once in a million tries.
 */
export const MIN_WAITS_IF_BUSY = 20;

/** The evidence that a component is slow for every request. */
export interface Slowness<T extends TimeSpan> {
  /** The `minResponses` quickest responses of the component. Even these were slow. */
  readonly quickest: readonly T[];
  /** The total number of the component's responses. */
  readonly of: number;
  /** The duration of the component's quickest response. */
  readonly ms: number;
  /** The duration of the quickest response that any other component gave at about the same time. */
  readonly othersMs: number;
  /** The share of `ms` that the distance to the cluster costs. It is absent if the component is near. */
  readonly distanceMs?: number;
}

export interface SlownessLimits {
  readonly minResponses?: number;
  /** Names the duration from which a response is slow. The default, `response`, is 200 ms. */
  readonly threshold?: SlowThreshold;
}

const quickestFirst = <T extends TimeSpan>(spans: readonly T[]): readonly T[] => spans.toSorted((a, b) => netLengthMs(a) - netLengthMs(b));

const shortestMs = (spans: readonly TimeSpan[]): number =>
  Math.round(spans.reduce((least, span) => Math.min(least, spanLengthMs(span)), Number.POSITIVE_INFINITY));

/**
 * Detects a component whose every response is slow, while other components respond many times faster.
 * Only responses from about the same time are compared, because the load on the machine that runs this tool may vary.
 * The network latency (`distanceMs`) does not count, but the result states whole durations.
 *
 * @example The quickest of a node's 6 responses takes 900 ms, while another node responds in 5 ms. If the other was that quick only 30 s
 * later, and took 800 ms at the time, the node is not slow.
 */
export function detectConstantSlowness<T extends TimeSpan>(
  responses: readonly T[],
  otherResponses: readonly TimeSpan[],
  { minResponses = MIN_SLOW_RESPONSES, threshold = 'response' }: SlownessLimits = {},
): Slowness<T> | undefined {
  if (responses.length < minResponses) return undefined;
  const quickest = quickestFirst(responses).slice(0, minResponses);
  const netMs = Math.round(Math.min(...quickest.map(netLengthMs)));
  const reachesThreshold = isSlow(netMs, threshold);
  if (!reachesThreshold) return undefined;
  const isFromSameTime = (other: TimeSpan): boolean => {
    return responses.some((response) => overlapsOrJustPrecedes(response, other));
  };
  const quickestOther = quickestFirst(otherResponses).find(isFromSameTime);
  // Without another component to compare with, the delay may be that of this machine.
  if (quickestOther === undefined) return undefined;
  const isManyTimesSlower = isSlow(netMs, threshold, Math.round(netLengthMs(quickestOther)));
  if (!isManyTimesSlower) return undefined;
  const ms = shortestMs(responses);
  const othersMs = shortestMs(otherResponses.filter(isFromSameTime));
  return { quickest, of: responses.length, ms, othersMs, ...(ms > netMs && { distanceMs: ms - netMs }) };
}
