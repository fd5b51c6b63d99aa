/** Every threshold from which this tool calls something slow. They differ because the operations and the consequences differ. */
export const SLOW_THRESHOLDS_MS = {
  /** Redis runs next to the nodes, and one chat waits for several of its replies. */
  redisReply: 150,
  /** An HTTP read or an SQL statement. A server in the same region responds within a few milliseconds, one across an ocean within 150. */
  response: 200,
  /** A login takes several round trips and some computing, which alone takes 200 ms on a busy machine. */
  mysqlLogin: 350,
  /** After this time a trivial request is sent to the chat's node. If that request waits as long, the whole node is blocked. */
  chat: 1000,
  /** A response that counts against its component even though this machine was busy. */
  responseOnBusyMachine: 1000,
  /** A response that is so slow that the run may stop probing its target. */
  stalledResponse: 2000,
} as const;

export type SlowThreshold = keyof typeof SLOW_THRESHOLDS_MS;

/** A busy machine slows all components alike, so a slow one must take this many times longer than the others. */
const MIN_SLOWDOWN_FACTOR = 5;

/**
 * The one definition of "slow": a duration reaches its threshold, and is several times that of comparable components.
 *
 * @param othersMs how long comparable components took; with the default of 0 only the threshold counts
 */
export const isSlow = (ms: number, threshold: SlowThreshold, othersMs = 0, factor = MIN_SLOWDOWN_FACTOR): boolean =>
  ms >= SLOW_THRESHOLDS_MS[threshold] && ms >= factor * othersMs;
