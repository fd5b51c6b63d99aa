import { messageOf } from '../../model/message-of.js';

/** The details of a failed request, from which the sender decides whether to retry. */
export interface Failure extends ErrorOptions {
  /** The HTTP status. It is absent if there was no response. */
  readonly status?: number;
  /** Whether another attempt may succeed. */
  readonly isTemporary?: boolean;
  /** How long the service wants us to wait. */
  readonly retryAfterMs?: number | undefined;
  /** What the user should do, such as `check HTTPS_PROXY`. It replaces the default advice if the fault lies elsewhere, for example in a proxy. */
  readonly advice?: string | undefined;
}

/** An outside service did not accept a request. The message holds only the cause, and never the path or credentials of a URL. */
export class ServiceError extends Error {
  override readonly name = 'ServiceError';

  constructor(
    why: string,
    readonly failure: Failure = {},
  ) {
    super(why, failure);
  }
}

/** Returns an error's message as one line. A host with two addresses produces an `AggregateError` without a message, so its first error is used. */
export function causeOf(error: unknown): string {
  if (error instanceof AggregateError && error.message === '') return causeOf(error.errors[0]);
  return messageOf(error).replace(/\s+/g, ' ').trim().replace(/\.$/, '');
}

/** Returns `CAUSE. Please ADVICE`. `defaultAdvice` applies if the error has no advice of its own. */
export function causeAndAdvice(error: unknown, defaultAdvice: string): string {
  const ownAdvice = error instanceof ServiceError ? error.failure.advice : undefined;
  return `${causeOf(error)}. Please ${ownAdvice ?? defaultAdvice}`;
}
