/** One value (level) of a variable (factor) by which requests are compared, such as node aisbf-2 or route quick. */
export interface Level<F extends string> {
  readonly factor: F;
  readonly level: string;
}

/** A level that requests were exposed to, or may have been. */
export interface LevelExposure<F extends string> extends Level<F> {
  /** The probability of exposure (default: 1). For example, it is 0.5 if the request may have gone to either of 2 providers. */
  readonly share?: number;
}

/** The input of the statistical search for the causes of failures: the outcome of some requests that have the same levels. */
export interface Observation<F extends string> {
  /** The levels that the requests were exposed to. */
  readonly met: readonly LevelExposure<F>[];
  /** The factors whose level is unknown, such as the node if the balancer does not say which one it chose. All levels are then equally likely. */
  readonly unknown?: readonly F[];
  readonly failed: number;
  /** The total number of requests. */
  readonly of: number;
}
