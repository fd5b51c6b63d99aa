import { timingSafeEqual } from 'node:crypto';
import type { Caller } from './chat/chat-types.js';
import type { NodeDatabase, TokenOwner } from './database.js';

/** The identity of an accepted request. */
export interface Session extends Caller {
  readonly isGlobalToken: boolean;
  readonly isAdmin: boolean;
}

export type AuthDecision =
  | { readonly isAllowed: true; readonly session: Session }
  | { readonly isAllowed: false; readonly status: 401 | 403; readonly error: string };

export interface AuthRequest {
  readonly method: string;
  readonly path: string;
  readonly authorization: string;
}

export interface AuthSettings {
  readonly enabled: boolean;
  readonly tokens: readonly string[];
  /** True if `/health` needs no token, as AISBF's documentation describes. */
  readonly openHealth: boolean;
}

const anonymous: Session = { userId: null, tokenId: null, isGlobalToken: false, isAdmin: false };
const refuse = (status: 401 | 403, error: string): AuthDecision => ({ isAllowed: false, status, error });

function isPublicPath({ method, path }: AuthRequest, settings: AuthSettings): boolean {
  if (path === '/' || path === '/favicon.ico') return true;
  if (['/dashboard', '/auth/', '/api/webhooks/', '/.well-known/'].some((prefix) => path.startsWith(prefix))) return true;
  if (settings.openHealth && path === '/health') return true;
  return method === 'GET' && (path === '/api/models' || path === '/api/v1/models');
}

function constantTimeEqual(a: string, b: string): boolean {
  const [left, right] = [Buffer.from(a), Buffer.from(b)];
  return left.length === right.length && timingSafeEqual(left, right);
}

/** A user's token is valid only on that user's paths (the name is case-sensitive), and only within its scope. */
function authorizeUser({ path }: AuthRequest, owner: TokenOwner): AuthDecision {
  // A user's paths are `/api/u/NAME/...` and `/mcp/u/NAME/...`.
  const [, kind, userMarker, username] = path.split('/');
  const isUserPath = userMarker === 'u' && (kind === 'api' || kind === 'mcp');
  if (!isUserPath) return refuse(403, 'User tokens cannot access global endpoints.');
  if (owner.username !== username) return refuse(403, 'You can only access your own user-specific endpoints.');
  if (kind === 'mcp' && owner.scope === 'api') return refuse(403, 'This token does not have MCP access.');
  if (kind === 'api' && owner.scope === 'mcp') return refuse(403, 'This token does not have API access.');
  const { userId, tokenId } = owner;
  return { isAllowed: true, session: { userId, tokenId, isGlobalToken: false, isAdmin: owner.role === 'admin' } };
}

/**
 * A global token needs no query, so it keeps working during a database outage.
 * @throws if the database fails; the client then gets a plain-text 500, even for an unknown token
 */
export async function authorize(request: AuthRequest, settings: AuthSettings, database: NodeDatabase): Promise<AuthDecision> {
  if (!settings.enabled || isPublicPath(request, settings)) return { isAllowed: true, session: anonymous };
  const scheme = 'Bearer ';
  if (!request.authorization.startsWith(scheme)) return refuse(401, 'Missing or invalid Authorization header.');
  const token = request.authorization.slice(scheme.length);
  if (settings.tokens.some((globalToken) => constantTimeEqual(globalToken, token))) {
    if (/^\/(api|mcp)\/u\//.test(request.path)) return refuse(403, 'Global tokens cannot access user-specific endpoints.');
    return { isAllowed: true, session: { ...anonymous, isGlobalToken: true, isAdmin: true } };
  }
  const owner = await database.tokenOwner(token);
  return owner === undefined ? refuse(403, 'Invalid authentication token') : authorizeUser(request, owner);
}

/** Returns whether the request is exempt from the check of the user's account tier. */
export function isTierExempt({ method, path }: Pick<AuthRequest, 'method' | 'path'>): boolean {
  if (method === 'GET' && /\/models\/?$/.test(path)) return true;
  return path === '/' || ['/dashboard', '/mcp', '/auth/', '/.well-known/'].some((prefix) => path.startsWith(prefix));
}
