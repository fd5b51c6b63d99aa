/** The message imitates the client library of real AISBF. */
export class UpstreamError extends Error {
  override readonly name = 'UpstreamError';

  constructor(
    message: string,
    /** The provider's HTTP status, if it responded. */
    readonly status?: number,
    options?: ErrorOptions,
  ) {
    super(message, options);
  }
}

const NON_RETRYABLE_STATUSES = new Set([400, 401, 402, 403, 404, 405, 422]);

/**
 * Returns whether the provider rejected the request itself, so that a retry is useless.
 * If the error has no status, its message is searched for a status code.
 */
export function isNonRetryable(error: unknown): boolean {
  if (error instanceof UpstreamError && error.status !== undefined) return NON_RETRYABLE_STATUSES.has(error.status);
  const text = error instanceof Error ? error.message : String(error);
  return [...text.matchAll(/\b([45]\d{2})\b/g)].some((match) => NON_RETRYABLE_STATUSES.has(Number(match[1])));
}
