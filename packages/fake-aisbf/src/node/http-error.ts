/** An error that is sent in FastAPI's format, `{"detail": ...}`. Any other uncaught error becomes a plain-text 500. */
export class HttpError extends Error {
  override readonly name = 'HttpError';

  constructor(
    readonly status: number,
    readonly detail: string,
    options?: ErrorOptions,
    /** True if a provider had already been called. The response then has `Vary: Cookie`. */
    readonly executed = false,
  ) {
    super(`${status}: ${detail}`, options);
  }
}

/** Returns the message like Python's `str(exception)`. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
