import type { JsonObject } from './json.js';

interface HttpErrorOptions extends ErrorOptions {
  /** True if a provider had already been called. The response then has `Vary: Cookie`. */
  readonly executed?: boolean;
  /** The value of the header `Retry-After`, in seconds. */
  readonly retryAfter?: number;
  /** It replaces FastAPI's format. */
  readonly body?: JsonObject;
}

/** An error that is sent in FastAPI's format, `{"detail": ...}`. Any other uncaught error becomes a plain-text 500. */
export class HttpError extends Error {
  override readonly name = 'HttpError';

  constructor(
    readonly status: number,
    readonly detail: string,
    readonly options: HttpErrorOptions = {},
  ) {
    super(`${status}: ${detail}`, options);
  }
}

/** Returns the message like Python's `str(exception)`. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));
