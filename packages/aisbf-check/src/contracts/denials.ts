import { z } from 'zod';
import type { Refusal } from '../model/refusal.js';
import { refusalOf } from './refusals.js';
import type { ResponseView } from './response-view.js';

/**
 * The errors with which a node turns away a caller of the API or of MCP, beyond the rejections of a token that the checks expect. From the
 * source of 0.99.82 to 0.99.92: app/middleware.py, routes/api.py, routes/user_api.py, routes/mcp.py, handlers.py and main.py.
 */
const OTHER_DENIALS = [
  { id: 'another-users-path', status: 403, text: /^(Access denied\. Username in URL must match|Permission denied$)/ },
  { id: 'authentication-off', status: 401, text: /^Authentication required(\.| for market usage)?$/ },
  { id: 'owner-missing', status: 403, text: /^Invalid user token\.$/ },
  { id: 'owner-missing', status: 401, text: /^User not found$/ },
  { id: 'role-lacks-admin', status: 400, text: /Global configurations are only available to admin users\.$/ },
  { id: 'unknown-mcp-token', status: 401, text: /^Invalid or missing MCP authentication token$/ },
  { id: 'needs-session', status: 401, text: /^Unauthorized$/ },
  { id: 'needs-session', status: 403, text: /^(Admin access required|Config admin only)$/ },
  { id: 'region-blocked', status: 403, text: /^We do not support the Israeli / },
  { id: 'market-off', status: 403, text: /^Market is disabled$/ },
  { id: 'subscription-expired', status: 402, text: /^Subscription expired$/ },
  { id: 'tier-forbids', status: 402, text: /^(Daily|Monthly) request not permitted$/ },
  { id: 'tier-used-up', status: 429, text: /^(Daily|Monthly) request limit exceeded$/ },
  { id: 'client-rate-limit', status: 429, text: /^Too many requests$/ },
  { id: 'provider-key-missing', status: 401, text: /^API key required$/ },
] as const;

/** Any reason for which a node turns a caller away. */
export type Denial = Refusal | (typeof OTHER_DENIALS)[number]['id'];

const errorBodySchema = z.union([z.object({ error: z.string() }), z.object({ detail: z.string() })]);

export function denialOf(response: ResponseView): Denial | undefined {
  const body = errorBodySchema.safeParse(response.json).data;
  if (body === undefined) return undefined;
  const message = 'error' in body ? body.error : body.detail;
  return refusalOf(response) ?? OTHER_DENIALS.find(({ status, text }) => status === response.status && text.test(message))?.id;
}
