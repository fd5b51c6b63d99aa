import { pausesOf } from './pauses.js';
import type { DetectedPattern, Sample } from './sample.js';
import { detectConstantSlowness } from './slowness.js';
import { netLengthMs, type TimeSpan } from './time-spans.js';

/** Describes in which way the responses of one component are late. */
export interface Delay extends DetectedPattern {
  /** The responses that show the delay. */
  readonly late: readonly Sample[];
  /** The latency of the fastest response, or for the pattern `pauses` that of the slowest. */
  readonly ms: number;
}

/** Detects that even the quickest responses are slow. `qualifier` says in the description which responses were examined. */
function detectSlowness(
  pattern: Delay['pattern'],
  samples: readonly Sample[],
  peerSpans: readonly TimeSpan[],
  qualifier = '',
): Delay | undefined {
  const slowness = detectConstantSlowness(samples, peerSpans);
  if (slowness === undefined) return undefined;
  const { quickest, of, ms, othersMs } = slowness;
  return {
    pattern,
    late: quickest,
    ms,
    detail: `the fastest of ${of} responses${qualifier} took ${ms} ms, elsewhere ${othersMs} ms`,
  };
}

/** Detects that the component is mostly fast, but pauses clearly more often than its peers do (`controlPauseCount`). */
function detectPauses(samples: readonly Sample[], peerSpans: readonly TimeSpan[]): Delay | undefined {
  const { late, pauseCount, longestMs, controlPauseCount, standsOut } = pausesOf(samples, peerSpans);
  if (!standsOut) return undefined;
  // For each pause, one response must be more than twice as fast as every late one. Otherwise the component may simply be slow.
  const shortestLateMs = Math.min(...late.map(netLengthMs));
  const fastResponses = samples.filter((sample) => netLengthMs(sample) < shortestLateMs / 2);
  if (fastResponses.length < pauseCount) return undefined;
  const detail = `late ${pauseCount} times in ${samples.length} responses, by up to ${longestMs} ms; elsewhere ${controlPauseCount} times`;
  return { pattern: 'pauses', late, ms: longestMs, detail };
}

/**
 * Decides whether a component is always slow, slow to connect, or pauses at times. Returns undefined if it does not stand out.
 *
 * @param peerSpans when the same requests to other components, such as the other nodes, began and ended
 * @example Other nodes respond in 10 ms. A node that takes 600 ms for all 20 requests is `slow`. If it does so only on new connections,
 * it is `slow-to-connect`, and if for every fifth request, it has `pauses`.
 */
export function delayPatternOf(samples: readonly Sample[], peerSpans: readonly TimeSpan[]): Delay | undefined {
  const onNewConnections = samples.filter(({ isNewConnection }) => isNewConnection);
  return (
    detectSlowness('slow', samples, peerSpans) ??
    detectSlowness('slow-to-connect', onNewConnections, peerSpans, ' on new connections') ??
    detectPauses(samples, peerSpans)
  );
}
