export interface PrivateResponsesKind {
  /** `misdelivered` means that a client got another client's response. `error-replaced` means that a success page replaced a rejection. */
  readonly code: 'misdelivered' | 'error-replaced';
  readonly data: {
    readonly path: string;
    /** The identity that may read the path. */
    readonly owner: string;
    /** The clients that could read it through the balancer although nodes reject them. */
    readonly readers: readonly string[];
    /** The number of requests for which the balancer returned the content although nodes reject them. */
    readonly misdelivered: number;
    /** The total number of requests by clients other than the owner. */
    readonly of: number;
    /** The cache headers of the misdelivered responses, such as `age`. */
    readonly cacheHeaders: readonly string[];
  };
}
