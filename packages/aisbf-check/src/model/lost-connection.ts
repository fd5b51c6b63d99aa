import type { ErrorClass, Outcome } from './observation.js';

const TIMEOUTS: ReadonlySet<string> = new Set<ErrorClass>(['headers-timeout', 'body-timeout']);
const CONNECTION_FAILURES: ReadonlySet<string> = new Set<ErrorClass>(['reset', 'closed', 'connect-timeout']);

/** After these errors no connection existed, so no provider was called. `observer` is an error of the machine that runs this tool. */
export const NEVER_SENT: ReadonlySet<ErrorClass> = new Set([
  'refused',
  'connect-timeout',
  'dns',
  'tls',
  'unreachable',
  'proxy',
  'observer',
]);

/** Whether the request was sent, and its response did not arrive in time. */
export const isTimeout = (errorClass: string): boolean => TIMEOUTS.has(errorClass);

/** Whether the connection broke or timed out. An overloaded machine that sends the probes can cause both. */
export const isLostConnection = (errorClass: string): boolean => isTimeout(errorClass) || CONNECTION_FAILURES.has(errorClass);

/** True if the other side closed or reset the connection before the response was complete. */
export const wasConnectionDropped = (outcome: Outcome): boolean =>
  outcome.kind === 'unanswered' && ['closed', 'reset'].includes(outcome.class);

/** True if the run ended a stream that was still delivering. Neither the node nor the provider hung. */
export const wasStillStreaming = (outcome: Outcome | undefined): boolean =>
  outcome?.kind === 'unanswered' && outcome.partial?.wasStreaming === true;
