export interface RequestSizeKind {
  /** A body of the declared size is refused: by the balancer alone, or by every node as well. */
  readonly code: 'size-refused' | 'size-refused-by-nodes';
  readonly data: {
    /** The size that must be accepted, in bytes. */
    readonly declared: number;
    /** The largest body that was accepted, and the smallest that was refused, in bytes. */
    readonly accepted: number;
    readonly refused: number;
    /** A short description of the response to the refused request. */
    readonly response: string;
  };
}
