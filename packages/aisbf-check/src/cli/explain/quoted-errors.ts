/** The findings behind the errors that AISBF returns to a client, the likeliest first. The first row that matches decides. */
export const FINDINGS_BY_ERROR: readonly (readonly [RegExp, readonly string[]])[] = [
  [
    /invalid authentication token/i,
    ['token-unknown-everywhere', 'node-on-another-database', 'node-lacks-global-token', 'no-node-uses-the-database', 'node-workers-differ'],
  ],
  [/missing or invalid authorization/i, ['balancer-drops-authorization', 'node-proxy-drops-authorization']],
  [/user tokens cannot access global/i, ['wrong-route-prefix', 'route-needs-admin']],
  [/global tokens cannot access user/i, ['wrong-route-prefix']],
  [/only access your own user/i, ['username-differs', 'tokens-exchanged']],
  [/token does not have (API|MCP) access/i, ['token-lacks-scope']],
  [/(?<!proxy )authentication required/i, ['node-authentication-disabled', 'authentication-disabled']],
  [/needs_reauth|provider_credentials_invalid|rejected aisbf's stored credentials/i, ['provider-locked']],
  [/manually disabled/i, ['node-disabled-provider', 'provider-unavailable']],
  [/in failure cooldown|provider .*temporarily unavailable|disabled by a usage limit/i, ['provider-unavailable', 'provider-down']],
  [
    /all providers in rotation|all autoselect models failed/i,
    ['provider-down', 'provider-unavailable', 'node-cannot-reach-provider', 'route-empty'],
  ],
  [
    /user (provider|rotation|autoselect) .*not found/i,
    ['node-stale-user-config', 'route-missing', 'route-needs-admin', 'node-on-another-database'],
  ],
  [/(provider|rotation|autoselect) .*not found|available autoselect|model must be in format/i, ['route-missing', 'node-config-differs']],
  [/no valid JSON objects found/i, ['provider-malformed-responses']],
  [/name '\w+' is not defined/i, ['release-defect']],
  // An application's library may wrap any of the errors above in these words.
  [/(error code: |client error ')429/i, ['provider-rate-limits']],
  [/(error code: |client error ')4\d\d|API key required/i, ['provider-rejects-calls', 'provider-intermittent']],
  [
    /(error code: |server error ')5\d\d|cannot connect to ollama/i,
    ['provider-down', 'provider-intermittent', 'node-cannot-reach-provider'],
  ],
];

export const findingsForError = (quote: string): readonly string[] => FINDINGS_BY_ERROR.find(([text]) => text.test(quote))?.[1] ?? [];
