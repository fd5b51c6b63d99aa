import type { Denial } from '../../contracts/denials.js';

/** The first check for each reason for which a node turns a caller away. Each names the file or table that decides. */
export const DENIAL_ADVICE: Readonly<Record<Denial, string>> = {
  'missing-authorization':
    'The request arrives without "Authorization: Bearer TOKEN", in that spelling. While auth.enabled is true in aisbf.json, this path needs it.',
  'unknown-token':
    'Look for the token in auth.tokens of aisbf.json, which a node reads when it starts, and in user_api_tokens. There its row and its user need is_active = 1.',
  'user-token-on-global-path':
    "A user's token works only below /api/u/USERNAME and /mcp/u/USERNAME. Have the application call that path, or give it a token from auth.tokens in aisbf.json.",
  'global-token-on-user-path':
    "The token is in auth.tokens of aisbf.json, so it counts as global and may not use a user's path. Have the application call /api/v1, or remove a user's token from that list and restart.",
  'another-users-path': "Compare the name in the path with users.username of the token's owner. Case must match, also for an admin.",
  'scope-lacks-api':
    'This token may call only MCP, because its scope in user_api_tokens is `mcp`. Give the application a token whose scope is `api` or `both`.',
  'scope-lacks-mcp':
    'This token may not call MCP, because its scope (user_api_tokens.scope) is `api`, the default. Give the application a token whose scope is `mcp` or `both`.',
  'authentication-off':
    "The node knows no user for this request. Check that auth.enabled is true in aisbf.json, and that the token is a user's.",
  'owner-missing': 'The token is in user_api_tokens, but its user_id has no row in users. Look for a deleted user, or a replica that lags.',
  'role-lacks-admin':
    "Only a user whose users.role is admin may call a global route, and only if the node has it. A user's own route is user-provider/ID, user-rotation/ID or user-autoselect/ID.",
  'unknown-mcp-token':
    'With mcp.enabled in aisbf.json, /mcp needs a token that is in auth.tokens and also in mcp.fullconfig_tokens or mcp.autoselect_tokens.',
  'needs-session':
    'This path takes no token. It needs a dashboard login: of a user whose users.role is admin, or of the account under dashboard in aisbf.json.',
  'region-blocked':
    "AISBF blocks a Host that ends in .il, and a client or server address in Israel. No setting turns that off: check Host and X-Forwarded-For in the balancer's configuration.",
  'market-off':
    'The market is off in admin_settings. A model with two slashes or more counts as a listing of the market on this path, so check its name first.',
  'subscription-expired': "Look at expires_at of the token's owner in user_subscriptions.",
  'tier-forbids':
    "The tier in users.tier_id has max_requests_per_day or max_requests_per_month 0 in account_tiers. Change the user's tier.",
  'tier-used-up':
    'The user has used up max_requests_per_day or max_requests_per_month of its tier in account_tiers. Wait, or change users.tier_id.',
  'client-rate-limit': 'Compare the rate of this token with client_rate_limiting in aisbf.json. Each node keeps its own count.',
  'provider-key-missing': 'The provider has api_key_required in providers.json, and neither that file nor the request has a key for it.',
};

/** The first check if nodes deny a permission, such as `scope api`, that MySQL grants. */
export function grantedPermissionAdvice(callers: string | undefined, permission: string): string {
  // An administrator who calls an unknown provider gets the same refusal as an ordinary user.
  const otherCause = permission === 'role admin' ? ', and the model with the names that a node lists' : '';
  return `MySQL gives ${callers ?? 'the caller'} the ${permission}. Compare \`database\` in the nodes' aisbf.json with mysql.url${otherCause}.`;
}
