/** The durations from which this tool calls something slow, for each kind of operation. */
export const SLOW_THRESHOLDS_MS = {
  /** Redis runs next to the nodes, and one chat waits for several of its replies. */
  redisReply: 150,
  /** An HTTP read or an SQL statement. A nearby server responds within a few milliseconds, and a server across an ocean within 150 ms. */
  response: 200,
  /** A login takes several round trips and some computing, which alone takes 200 ms on a busy machine. */
  mysqlLogin: 350,
  /**
   * When a chat has taken this long, a trivial request is sent to the same node. If that request is equally slow, the whole node is
   * blocked.
   */
  chat: 1000,
  /** A response this slow is blamed on its component, even if the machine that runs this tool was busy. */
  responseOnBusyMachine: 1000,
  /** A response that is so slow that the run may stop probing its target. */
  stalledResponse: 2000,
} as const;

export type SlowThreshold = keyof typeof SLOW_THRESHOLDS_MS;

/** A busy machine slows all components alike, so a component is slow only if it takes this many times longer than the others. */
const MIN_SLOWDOWN_FACTOR = 5;

/**
 * The one definition of "slow": a duration reaches its threshold, and is several times that of comparable components.
 *
 * @param othersMs how long comparable components took; with the default of 0 only the threshold counts
 * @example A `response` of 300 ms is slow if the others take 20 ms, but not if they take 100 ms. One of 150 ms is never slow.
 */
export const isSlow = (ms: number, threshold: SlowThreshold, othersMs = 0, factor = MIN_SLOWDOWN_FACTOR): boolean =>
  ms >= SLOW_THRESHOLDS_MS[threshold] && ms >= factor * othersMs;
