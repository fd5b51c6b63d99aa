import { type Reply, statusAndBody } from './behaviour.js';
import type { Release } from './releases.js';

/**
 * The result of the access check, which sends `GET /health` with the given global token. Only the result `open` lets that comparison start.
 */
export type Access =
  /** The token was accepted, or the response is unexpected in a way that the comparison will report. */
  | 'open'
  /** The node does not know the token. */
  | 'token-unknown'
  /** The token belongs to a user, so it is not a global token. */
  | 'token-of-a-user'
  /** A proxy removed the Authorization header. */
  | 'token-lost'
  | 'elsewhere'
  /** A gateway responded with 502, 503 or 504. */
  | 'gateway'
  /** The server does not look like an AISBF node. */
  | 'no-node';

/** Classifies the reply to the access check. */
export function classifyAccess(reply: Reply, releases: readonly Release[]): Access {
  const matchesRecorded = (id: string): boolean => releases.some(({ behaviours }) => behaviours[id] === statusAndBody(reply));
  if (matchesRecorded('health-global')) return 'open';
  if (matchesRecorded('health-stranger')) return 'token-unknown';
  if (matchesRecorded('health-user')) return 'token-of-a-user';
  if (matchesRecorded('health-nobody')) return 'token-lost';
  if (reply.status >= 300 && reply.status < 400) return 'elsewhere';
  const isJsonObject = typeof reply.json === 'object' && reply.json !== null;
  if (isJsonObject) return 'open';
  // A body that is not JSON usually comes from another server. But real AISBF sends its own 500 as plain text.
  if (reply.status === 500) return 'open';
  return [502, 503, 504].includes(reply.status) ? 'gateway' : 'no-node';
}
