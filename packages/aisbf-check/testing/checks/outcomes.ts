import type { HttpResponse, Outcome } from '../../src/model/observation.js';

/** Builds the outcome of a probe that got an HTTP response. A string body is sent as HTML, any other as JSON. */
export const answered = (status: number, body: unknown, more: Partial<HttpResponse> = {}): Outcome => ({
  kind: 'answered',
  answer: {
    kind: 'http',
    status,
    headers: { 'content-type': typeof body === 'string' ? 'text/html' : 'application/json' },
    body: typeof body === 'string' ? body : JSON.stringify(body),
    truncated: false,
    headersMs: 1,
    ...more,
  },
});

/** The refusal that an ordinary user gets for a global route. */
export const adminsOnly: Outcome = answered(400, {
  detail:
    "Model must be in format 'provider/model', 'rotation/name', or 'autoselect/name'. Global configurations are only available to admin users.",
});

export const unanswered = (errorClass: 'refused' | 'reset' | 'observer' | 'store-refused' | 'store-denied' | 'store-error'): Outcome => ({
  kind: 'unanswered',
  class: errorClass,
  message: `${errorClass} by the world`,
});

/** MySQL's error for a missing column. */
export const unknownColumn: Outcome = {
  kind: 'unanswered',
  class: 'store-error',
  message: "Unknown column 'x' in 'SELECT' (ER_BAD_FIELD_ERROR)",
};

/** The error with which a Galera node rejects every statement while it is cut off from its cluster. */
export const refusedStatement: Outcome = {
  kind: 'unanswered',
  class: 'store-error',
  message: 'WSREP has not yet prepared node for application use (ER_UNKNOWN_COM_ERROR)',
};
