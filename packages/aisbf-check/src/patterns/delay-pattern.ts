import { pausesOf } from './pauses.js';
import type { DetectedPattern, Sample } from './sample.js';
import { detectConstantSlowness } from './slowness.js';
import { spanLengthMs, type TimeSpan } from './time-spans.js';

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
  controlSpans: readonly TimeSpan[],
  qualifier = '',
): Delay | undefined {
  const slowness = detectConstantSlowness(samples, controlSpans);
  if (slowness === undefined) return undefined;
  const { quickest, of, ms, othersMs } = slowness;
  return {
    pattern,
    late: quickest,
    ms,
    detail: `the fastest of ${of} responses${qualifier} took ${ms} ms, elsewhere ${othersMs} ms`,
  };
}

function detectPauses(samples: readonly Sample[], controlSpans: readonly TimeSpan[]): Delay | undefined {
  const { late, pauseCount, longestMs, controlPauseCount, standsOut } = pausesOf(samples, controlSpans);
  const detail = `late ${pauseCount} times in ${samples.length} responses, by up to ${longestMs} ms; elsewhere ${controlPauseCount} times`;
  // Pauses need fast responses between them. Otherwise the component may simply be slow.
  const shortestLateMs = Math.min(...late.map(spanLengthMs));
  const fastResponses = samples.filter((sample) => spanLengthMs(sample) < shortestLateMs / 2).length;
  return standsOut && fastResponses >= pauseCount ? { pattern: 'pauses', late, ms: longestMs, detail } : undefined;
}

/**
 * Finds out whether a component is always slow, slow to connect, or pauses at times. Returns undefined if it does not stand out.
 * @param controlSpans the time spans of the same requests to other components at the same time
 */
export function delayPatternOf(samples: readonly Sample[], controlSpans: readonly TimeSpan[]): Delay | undefined {
  const onNewConnections = samples.filter(({ isNewConnection }) => isNewConnection);
  return (
    detectSlowness('slow', samples, controlSpans) ??
    detectSlowness('slow-to-connect', onNewConnections, controlSpans, ' on new connections') ??
    detectPauses(samples, controlSpans)
  );
}
