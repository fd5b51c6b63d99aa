import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { named } from '../../../testing/stored/diagnosed.js';
import { http, instead } from '../../../testing/stored/edits.js';
import { both, withModel } from '../../../testing/stored/scenarios/parts.js';
import { diagnosedWith } from '../../../testing/stored/scenarios/scenario.js';
import { denialOf } from '../../contracts/denials.js';
import { DENIAL_ADVICE } from '../phrases/denial-advice.js';

const NEEDS_ADMIN =
  "Model must be in format 'provider/model', 'rotation/name', or 'autoselect/name'. Global configurations are only available to admin users.";

test.each<[number, object, string]>([
  [403, { error: 'This token does not have MCP access.' }, 'user_api_tokens.scope'],
  [403, { error: 'Invalid user token.' }, 'no row in users'],
  [403, { detail: 'Market is disabled' }, 'admin_settings'],
  [401, { error: 'Invalid or missing MCP authentication token' }, 'mcp.fullconfig_tokens'],
  [402, { error: 'Subscription expired', code: 'subscription_expired' }, 'user_subscriptions'],
  [429, { error: 'Daily request limit exceeded', code: 'daily_limit_exceeded' }, 'account_tiers'],
  [429, { error: 'Too many requests', retry_after: 3 }, 'client_rate_limiting'],
  [400, { detail: NEEDS_ADMIN }, 'users.role'],
])('the first check for %i %j names %s', (status, json, setting) => {
  const denial = denialOf({ status, json, contentType: 'application/json', body: JSON.stringify(json) }) ?? expect.unreachable();
  expect(DENIAL_ADVICE[denial]).toContain(setting);
});

test("a provider's error that a node quotes is no denial", () => {
  const json = { detail: 'Error code: 429 - Too many requests' };
  expect(denialOf({ status: 500, json, contentType: 'application/json', body: JSON.stringify(json) })).toBeUndefined();
});

test("a node that has a user's token among its global ones is one finding", () => {
  const ofAlice = { node: 'aisbf-2', identity: 'alice' };
  const { findings } = diagnosedWith({
    checks: ['identities', 'auth-matrix'],
    edits: [
      instead(
        http({ ...ofAlice, path: /^\/(api|mcp)\/u\// }),
        answered(403, { error: 'Global tokens cannot access user-specific endpoints.' }),
      ),
      instead(http({ ...ofAlice, path: '/health' }), answered(200, { status: 'ok' })),
    ],
  });
  expect(named(findings)).toEqual(['wrong-route-prefix: node aisbf-2']);
  expect(findings[0]?.firstCheck).toContain('auth.tokens');
});

test('a user who is declared as admin and has lost that role is sent to users.role', () => {
  const { findings } = diagnosedWith({
    checks: ['node-health', 'same-inventory', 'route-matrix'],
    cluster: ({ routes }) => ({
      routes: routes.filter(({ id }) => id === 'support-private').map((one) => ({ ...one, identities: ['admin'] })),
    }),
    edits: [instead(both(withModel(/rotation/), http({ identity: 'admin' })), answered(400, { detail: NEEDS_ADMIN }))],
  });
  expect(findings).toMatchObject([{ layer: 'auth', firstCheck: expect.stringContaining('users.role') }]);
});
