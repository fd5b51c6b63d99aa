import { countSeparateIncidents, netLengthMs, type TimeSpan } from './time-spans.js';

// A pause is a moment in which one component, such as a node, is late while its peers, the other components of its kind, respond quickly.

/** By default, a response that takes this long is late. Clients notice such a delay. */
export const PAUSE_MS = 500;

/** A component needs at least this many separate pauses to stand out. */
const MIN_PAUSES = 4;
/** A component needs this many more pauses for each pause of its peers. */
const PAUSES_PER_PEER_PAUSE = 3;

export interface Pauses<T extends TimeSpan> {
  /** Responses that were late while another component responded in time. */
  readonly late: readonly T[];
  /** The number of separate pauses. Late responses that overlap count as one. */
  readonly pauseCount: number;
  /** The longest delay, without what the distance costs. */
  readonly longestMs: number;
  /** The number of times that the peers (the control group) paused while this component responded in time. */
  readonly controlPauseCount: number;
  /** True if the component pauses clearly more often than its peers. */
  readonly standsOut: boolean;
}

/** Requests that are sent together may start up to this long after each other. */
const SLACK_MS = 50;

/** True if a request to a peer began and ended while this request was waiting, and took at most half as long. */
function hasFastPeerMeanwhile(span: TimeSpan, peerSpans: readonly TimeSpan[]): boolean {
  return peerSpans.some((peer) => {
    const beganNoEarlier = peer.fromMs >= span.fromMs - SLACK_MS;
    const endedClearlyEarlier = peer.toMs <= span.toMs - SLACK_MS;
    return beganNoEarlier && endedClearlyEarlier && 2 * netLengthMs(peer) <= netLengthMs(span);
  });
}

/**
 * Returns the responses that took at least `lateMs` while another component responded quickly.
 * The fast response shows that the delay was not caused by the machine that runs this tool, or by its network.
 */
export function lateWhileOthersFast<T extends TimeSpan>(spans: readonly T[], peerSpans: readonly TimeSpan[], lateMs: number): readonly T[] {
  return spans.filter((span) => netLengthMs(span) >= lateMs && hasFastPeerMeanwhile(span, peerSpans));
}

/** Counts the pauses behind the late responses. Two of them show one pause if they overlap, or if no timely response lies between them. */
function countOwnPauses(late: readonly TimeSpan[], spans: readonly TimeSpan[], lateMs: number): number {
  const timely = spans.filter((span) => netLengthMs(span) < lateMs);
  const countTimelyBefore = (lateSpan: TimeSpan): number => {
    return timely.filter(({ fromMs }) => fromMs <= lateSpan.fromMs + SLACK_MS).length;
  };
  // Late responses with no timely one between them have the same number of timely ones before them. So each distinct number is a streak.
  const lateStreakCount = new Set(late.map(countTimelyBefore)).size;
  const nonOverlappingCount = countSeparateIncidents(late);
  return Math.min(nonOverlappingCount, lateStreakCount);
}

/** Counts the pauses that the peers had without this component. */
function countPeerPauses(spans: readonly TimeSpan[], peerSpans: readonly TimeSpan[], lateMs: number): number {
  const ownLate = spans.filter((span) => netLengthMs(span) >= lateMs);
  // A pause of the machine that runs this tool ends for all components at once, and is no pause of a peer.
  const endsWithOwnDelay = (peerSpan: TimeSpan): boolean => {
    return ownLate.some(({ toMs }) => Math.abs(toMs - peerSpan.toMs) <= SLACK_MS);
  };
  const peersLate = lateWhileOthersFast(peerSpans, spans, lateMs);
  return countSeparateIncidents(peersLate.filter((peerSpan) => !endsWithOwnDelay(peerSpan)));
}

/**
 * Counts the pauses of a component, and decides whether it has clearly more than its peers.
 *
 * @param spans the time from each request to the component until its response
 * @example A node takes 600 ms on 4 separate occasions, while the others take 10 ms. It stands out. If they paused once, it would need 7.
 */
export function pausesOf<T extends TimeSpan>(spans: readonly T[], peerSpans: readonly TimeSpan[], { lateMs = PAUSE_MS } = {}): Pauses<T> {
  const late = lateWhileOthersFast(spans, peerSpans, lateMs);
  const pauseCount = countOwnPauses(late, spans, lateMs);
  const controlPauseCount = countPeerPauses(spans, peerSpans, lateMs);
  return {
    late,
    pauseCount,
    longestMs: Math.round(Math.max(0, ...late.map(netLengthMs))),
    controlPauseCount,
    standsOut: pauseCount >= MIN_PAUSES + PAUSES_PER_PEER_PAUSE * controlPauseCount,
  };
}
