/**
 * Estimates the offset of a remote clock from the times in its responses. The server read its clock at some point between request and
 * response, so each response gives a lower and an upper bound.
 */

import type { HttpResponse, Observation } from '../../../model/observation.js';

/**
 * A Date header can be this far behind the server's clock. It has whole seconds, and the server (uvicorn) refreshes it only once a second.
 * The limit holds only while the server's event loop is not blocked.
 */
const DATE_LAG_MS = 2_000;
const DATE_RESOLUTION_MS = 1_000;
/** Redis and MySQL report their time in milliseconds. */
const STORE_LAG_MS = 1;

/** Lower and upper bounds of how far a remote clock is ahead of the local one, in milliseconds. */
export interface Bounds {
  readonly low: number;
  readonly high: number;
  /**
   * An upper bound that holds even if the Date header was stale. For example, a server that was blocked for a minute briefly sends a Date
   * that is a minute old. The bound is infinite if the responses do not show when the Date was refreshed.
   */
  readonly sureHigh: number;
}

/** A time that a remote clock reported. */
interface Reading {
  readonly reportedMs: number;
  /** How far the reported time may be behind the remote clock. */
  readonly lag: number;
  /** When the request was sent and when the response arrived, in milliseconds since the run began. */
  readonly from: number;
  readonly to: number;
  /** True if the clock was read for this request. A Date header is cached instead. */
  readonly isLive: boolean;
}

function readDateHeader(response: HttpResponse, { atMs }: Observation): Reading | undefined {
  const reportedMs = Date.parse(response.headers['date'] ?? '');
  return Number.isNaN(reportedMs) ? undefined : { reportedMs, lag: DATE_LAG_MS, from: atMs, to: atMs + response.headersMs, isLive: false };
}

function readingOf(observation: Observation): Reading | undefined {
  if (observation.outcome.kind !== 'answered') return undefined;
  const { answer } = observation.outcome;
  if (answer.kind === 'http') return readDateHeader(answer, observation);
  let reportedMs: number | undefined;
  if (answer.kind === 'redis') reportedMs = answer.timeMs;
  if (answer.kind === 'sql') reportedMs = Number(answer.rows[0]?.['ms'] ?? Number.NaN);
  if (reportedMs === undefined || !Number.isFinite(reportedMs)) return undefined;
  return { reportedMs, lag: STORE_LAG_MS, from: observation.atMs, to: observation.atMs + observation.durationMs, isLive: true };
}

/** Returns the upper bound of the offset that holds even if this reading has a stale time. */
function sureHighOf(reading: Reading, all: readonly Reading[]): number {
  if (reading.isLive) return reading.reportedMs + reading.lag - reading.from;
  // If an earlier request got an older Date, the server refreshed its Date after that request was sent. This limits how stale the Date can be.
  const earlierSends = all.filter(({ reportedMs, from }) => reportedMs < reading.reportedMs && from < reading.from).map(({ from }) => from);
  return earlierSends.length === 0 ? Number.POSITIVE_INFINITY : reading.reportedMs + DATE_RESOLUTION_MS - Math.max(...earlierSends);
}

/** Combines all readings of one clock. Returns undefined if no response has a time, or if the times contradict each other. */
export function boundsFrom(observations: readonly Observation[]): Bounds | undefined {
  const readings = observations.flatMap((observation) => readingOf(observation) ?? []);
  if (readings.length === 0) return undefined;
  const low = Math.max(...readings.map(({ reportedMs, to }) => reportedMs - to));
  const sureHigh = Math.min(...readings.map((reading) => sureHighOf(reading, readings)));
  // An upper bound below `low` comes from a stale Date and is ignored.
  const upperBounds = readings.map(({ reportedMs, lag, from }) => reportedMs + lag - from);
  const high = Math.min(...upperBounds.filter((bound) => bound >= low));
  return low <= sureHigh ? { low, high, sureHigh } : undefined;
}

/** Bounds of how far one clock is ahead of another, in milliseconds. */
export interface Skew {
  readonly low: number;
  readonly high: number;
  /** Wider bounds that hold even if one of the clocks reported a stale time. */
  readonly sureLow: number;
  readonly sureHigh: number;
}

export const skewOf = (clock: Bounds, other: Bounds): Skew => ({
  low: clock.low - other.high,
  high: clock.high - other.low,
  sureLow: clock.low - other.sureHigh,
  sureHigh: clock.sureHigh - other.low,
});

/** True if the clocks differ by more than `ms`, provided that neither reported a stale time. */
export const seemToDifferByMoreThan = ({ low, high }: Skew, ms: number): boolean => low > ms || high < -ms;
export const surelyDifferByMoreThan = ({ sureLow, sureHigh }: Skew, ms: number): boolean => sureLow > ms || sureHigh < -ms;
export const surelyAgreeWithin = ({ low, high }: Skew, ms: number): boolean => low >= -ms && high <= ms;
