import { countSeparateIncidents, spanLengthMs, type TimeSpan } from './time-spans.js';

/** A response that takes this long counts as a pause. Clients notice such a delay, and a healthy process never causes it. */
export const PAUSE_MS = 500;

/** A component needs at least this many separate pauses to stand out. */
const MIN_PAUSES = 4;
/** A component needs this many more pauses for each pause of its peers. */
const PAUSES_PER_PEER_PAUSE = 3;

/** Describes how often one component, such as a node, paused while its peers kept responding. */
export interface Pauses<T extends TimeSpan> {
  /** Responses that were late while another component responded in time. */
  readonly late: readonly T[];
  /** The number of separate pauses. Late responses that overlap count as one. */
  readonly pauseCount: number;
  readonly longestMs: number;
  /** The number of times that other components paused while this component responded in time. */
  readonly controlPauseCount: number;
  /** True if the component pauses clearly more often than its peers. */
  readonly standsOut: boolean;
}

/** Requests that are sent together may start up to this long after each other. */
const SLACK_MS = 50;

/** Whether `inner` began no earlier than `outer`, give or take the slack, and ended clearly before `outer`. */
const isWithin = (inner: TimeSpan, outer: TimeSpan): boolean =>
  inner.fromMs >= outer.fromMs - SLACK_MS && inner.toMs <= outer.toMs - SLACK_MS;

/**
 * Returns the late responses during which another component responded in at most half the time.
 * The fast response shows that the delay was not caused by the machine that runs this tool, or by its network.
 */
export const lateWhileOthersFast = <T extends TimeSpan>(
  spans: readonly T[],
  peerSpans: readonly TimeSpan[],
  lateMs: number,
): readonly T[] =>
  spans.filter((span) => {
    const isFastMeanwhile = (peerSpan: TimeSpan): boolean => isWithin(peerSpan, span) && 2 * spanLengthMs(peerSpan) <= spanLengthMs(span);
    return spanLengthMs(span) >= lateMs && peerSpans.some(isFastMeanwhile);
  });

/** Late responses without a timely one between them show one long queue, and count as one pause. */
function countPauses(late: readonly TimeSpan[], spans: readonly TimeSpan[], lateMs: number): number {
  const timely = spans.filter((span) => spanLengthMs(span) < lateMs);
  const timelyBefore = ({ fromMs }: TimeSpan): number => timely.filter((span) => span.fromMs <= fromMs + SLACK_MS).length;
  return Math.min(countSeparateIncidents(late), new Set(late.map(timelyBefore)).size);
}

export function pausesOf<T extends TimeSpan>(spans: readonly T[], peerSpans: readonly TimeSpan[], { lateMs = PAUSE_MS } = {}): Pauses<T> {
  const late = lateWhileOthersFast(spans, peerSpans, lateMs);
  const ownPauses = countPauses(late, spans, lateMs);
  // A pause of this machine ends for all components at once.
  const isShared = ({ toMs }: TimeSpan): boolean =>
    spans.some((span) => spanLengthMs(span) >= lateMs && Math.abs(span.toMs - toMs) <= SLACK_MS);
  const peerPauses = countSeparateIncidents(lateWhileOthersFast(peerSpans, spans, lateMs).filter((span) => !isShared(span)));
  const longestMs = Math.round(Math.max(0, ...late.map(spanLengthMs)));
  return {
    late,
    pauseCount: ownPauses,
    longestMs,
    controlPauseCount: peerPauses,
    standsOut: ownPauses >= MIN_PAUSES + PAUSES_PER_PEER_PAUSE * peerPauses,
  };
}
