/** The result codes and data of the `private-responses` check, which tests that the balancer keeps clients' responses apart. */
export interface PrivateResponsesKind {
  /** `misdelivered` means that a client got another client's response. `error-replaced` means that a success page replaced a rejection. */
  readonly code: 'misdelivered' | 'error-replaced';
  readonly data: {
    readonly path: string;
    /** The identity that may read the path. */
    readonly owner: string;
    /** The clients that could read it through the balancer although nodes reject them. */
    readonly readers: readonly string[];
    /** The balancer returned the content for `misdelivered` out of `of` requests that nodes reject. */
    readonly misdelivered: number;
    readonly of: number;
    /** The cache headers of the misdelivered responses, such as `age`. */
    readonly cacheHeaders: readonly string[];
  };
}
