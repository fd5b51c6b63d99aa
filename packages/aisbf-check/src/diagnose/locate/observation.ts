/** One value (level) of a variable (factor) by which requests are compared, such as node aisbf-2 or route quick. */
export interface Level<F extends string> {
  readonly factor: F;
  readonly level: string;
}

/** A level that requests were exposed to, or may have been. */
export interface LevelExposure<F extends string> extends Level<F> {
  /** The probability of exposure (default: 1). It is lower if a rotation chose among several providers. */
  readonly share?: number;
}

/** The input of the statistical engine: `failed` out of `of` requests with the same levels failed. */
export interface Observation<F extends string> {
  readonly met: readonly LevelExposure<F>[];
  /** Factors whose level is unknown, such as the node behind a balancer that names none. Each known level counts as equally likely. */
  readonly unknown?: readonly F[];
  readonly failed: number;
  readonly of: number;
}
