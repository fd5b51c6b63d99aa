/** The durations from which this tool calls something slow, for each kind of operation. */
export const SLOW_THRESHOLDS_MS = {
  /** Redis runs next to the nodes, and one chat waits for several of its replies. */
  redisReply: 150,
  /** An HTTP read or an SQL statement. A nearby server responds within a few milliseconds, and a server across an ocean within 150 ms. */
  response: 200,
  /** A login takes several round trips and some computing, which alone takes 200 ms on a busy machine. */
  mysqlLogin: 350,
  /** A request that takes this long may be blocking its node, or waiting for a blocked one. Chats are the usual cause. */
  chat: 1000,
  /** A response this slow is blamed on its component, even if the machine that runs this tool was busy. */
  responseOnBusyMachine: 1000,
  /** If all responses of a target take this long, the run may stop probing it. */
  stalledResponse: 2000,
} as const;

export type SlowThreshold = keyof typeof SLOW_THRESHOLDS_MS;

/** A busy machine slows all components alike, so a component is slow only if it takes this many times longer than the others. */
const MIN_SLOWDOWN_FACTOR = 5;

/**
 * Decides whether a duration reaches the named threshold, and is at least `factor` times that of comparable components.
 *
 * @param othersMs how long comparable components took; with the default of 0 only the threshold counts
 * @example A `response` of 300 ms is slow if the others take 20 ms, but not if they take 100 ms. One of 150 ms is never slow.
 */
export const isSlow = (ms: number, threshold: SlowThreshold, othersMs = 0, factor = MIN_SLOWDOWN_FACTOR): boolean =>
  ms >= SLOW_THRESHOLDS_MS[threshold] && ms >= factor * othersMs;

/** One of the reads that may reuse a connection has to open it, so that read does not count. */
export const isMostOfKeptReads = (quickReads: number, reads: number): boolean => quickReads > 0 && 2 * quickReads > reads - 1;
