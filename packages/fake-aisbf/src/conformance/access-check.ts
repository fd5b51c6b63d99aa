import { type Reply, statusAndBody } from './behaviour.js';
import type { Release } from './releases.js';

/**
 * Before a node is compared with recorded AISBF releases, an access check sends `GET /health` with the global token that the user gave.
 * This type is the result of that check. The comparison goes ahead only if the result is `open`.
 */
export type Door =
  /** The token was accepted, or the response is unexpected in a way that the comparison will report. */
  | 'open'
  | 'token-unknown'
  | 'token-of-a-user'
  /** A proxy removed the Authorization header. */
  | 'token-lost'
  /** The response is a redirect. */
  | 'elsewhere'
  /** A gateway responded with 502, 503 or 504. */
  | 'gateway'
  /** The server does not look like an AISBF node. */
  | 'no-node';

/** Classifies the response to the access check, first by comparing it with the recorded responses of the releases. */
export function doorOf(reply: Reply, releases: readonly Release[]): Door {
  // Each id names a recorded `GET /health`: with a global token, an unknown token (stranger), a user's token, or no token (nobody).
  const matchesRecorded = (id: string): boolean => releases.some(({ behaviours }) => behaviours[id] === statusAndBody(reply));
  if (matchesRecorded('health-global')) return 'open';
  if (matchesRecorded('health-stranger')) return 'token-unknown';
  if (matchesRecorded('health-user')) return 'token-of-a-user';
  if (matchesRecorded('health-nobody')) return 'token-lost';
  if (reply.status >= 300 && reply.status < 400) return 'elsewhere';
  if (typeof reply.json === 'object' && reply.json !== null) return 'open';
  // Real AISBF's own 500 is not JSON either.
  if (reply.status === 500) return 'open';
  return [502, 503, 504].includes(reply.status) ? 'gateway' : 'no-node';
}
