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

export const statusOf = (error: unknown): number | undefined => (error instanceof UpstreamError ? error.status : undefined);

const says = (error: unknown, pattern: RegExp): boolean => error instanceof UpstreamError && pattern.test(error.message);

export const isTimeout = (error: unknown): boolean => says(error, /^Request timed out/);
export const isBrokenConnection = (error: unknown): boolean =>
  says(error, /^(Connection error|All connection attempts failed|peer closed connection)/);

/** Whether the connection was accepted, and then reset before any response. */
export const isReset = (error: unknown): boolean =>
  error instanceof UpstreamError && Error.isError(error.cause) && 'code' in error.cause && error.cause.code === 'ECONNRESET';

/** Whether the provider returned 401 or 403. The error of a stream of `kilo` has its status only in its text. */
export const isDenial = (error: unknown): boolean => [401, 403].includes(statusOf(error) ?? 0) || says(error, /streaming error \(40[13]\)/);

/** Whether a status says nothing about the provider's health, for a release with the quirk `rejections-not-counted`. */
export const isAboutRequest = (status: number | undefined): boolean => [400, 404, 413, 415, 422, 429].includes(status ?? 0);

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
