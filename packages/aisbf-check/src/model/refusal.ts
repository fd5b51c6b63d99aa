/** Why a node rejected a caller. Each value stands for an error message of AISBF (see contracts/refusals.ts). */
export type Refusal =
  | 'missing-authorization'
  | 'unknown-token'
  | 'user-token-on-global-path'
  | 'global-token-on-user-path'
  | 'another-users-path'
  | 'scope-lacks-api'
  | 'scope-lacks-mcp'
  | 'authentication-off';
