import { z } from 'zod';
import type { Refusal } from '../model/refusal.js';
import type { ResponseView } from './response-view.js';

interface Wording {
  readonly refusal: Refusal;
  readonly status: number;
  readonly field: 'error' | 'detail';
  readonly text: string;
}

/** The exact errors with which a node rejects a caller. Measured on 0.99.87; docs/internals/aisbf 1.6, 2 (scopes, paths), 1.2 (authentication off). */
const WORDINGS: readonly Wording[] = [
  { refusal: 'missing-authorization', status: 401, field: 'error', text: 'Missing or invalid Authorization header.' },
  { refusal: 'unknown-token', status: 403, field: 'error', text: 'Invalid authentication token' },
  { refusal: 'user-token-on-global-path', status: 403, field: 'error', text: 'User tokens cannot access global endpoints.' },
  { refusal: 'global-token-on-user-path', status: 403, field: 'error', text: 'Global tokens cannot access user-specific endpoints.' },
  { refusal: 'another-users-path', status: 403, field: 'error', text: 'You can only access your own user-specific endpoints.' },
  { refusal: 'scope-lacks-api', status: 403, field: 'error', text: 'This token does not have API access.' },
  { refusal: 'scope-lacks-mcp', status: 403, field: 'error', text: 'This token does not have MCP access.' },
  { refusal: 'authentication-off', status: 401, field: 'error', text: 'Authentication required. Use a valid API token.' },
  { refusal: 'authentication-off', status: 401, field: 'detail', text: 'Authentication required.' },
];

const errorBodySchema = z.looseObject({ error: z.string().optional().catch(undefined), detail: z.string().optional().catch(undefined) });

/** Returns the fixed sentence with which this response rejects a caller, and the field that holds it. */
export function refusalWordingOf(response: ResponseView): Wording | undefined {
  const parsed = errorBodySchema.safeParse(response.json);
  if (!parsed.success) return undefined;
  return WORDINGS.find(({ status, field, text }) => status === response.status && parsed.data[field] === text);
}

export const refusalOf = (response: ResponseView): Refusal | undefined => refusalWordingOf(response)?.refusal;

/** True if a node gives this refusal without knowing who the caller is. */
export const isUnidentified = (refusal: Refusal | undefined): boolean =>
  refusal === 'unknown-token' || refusal === 'missing-authorization' || refusal === 'authentication-off';

export function refusalText(refusal: Refusal): string {
  const wording = WORDINGS.find((candidate) => candidate.refusal === refusal);
  const withoutFullStop = wording?.text.replace(/\.$/, '');
  return `"${withoutFullStop}"`;
}
