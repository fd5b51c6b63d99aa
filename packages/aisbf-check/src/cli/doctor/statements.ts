import { dashboardTestUser, leftoversRequest } from '../../checks/audit/config-convergence/dashboard-user.js';
import { globalRoutesOf, tenantsRequest } from '../../checks/audit/isolation/same-id.js';
import { clockRequest } from '../../checks/verify/clock-skew/clocks.js';
import { connectionsRequest, settingsRequest, tokenLookupRequest } from '../../checks/verify/database-state/requests.js';
import { tokenOwnerRequest } from '../../checks/verify/identities/token-owner.js';
import { columnsRequest } from '../../checks/verify/migration-level/columns.js';
import { userEndpointRequest } from '../../checks/verify/shared-cache/cache-endpoint.js';
import { cacheWritingChats } from '../../checks/verify/shared-cache/cache-writing-chats.js';
import { activeTokenRequest } from '../../checks/verify/shared-database/existing-token-proof.js';
import { inventoryRequests } from '../../checks/verify/shared-database/schema.js';
import { chatThatWritesUsage, usageCountRequest } from '../../checks/verify/shared-database/usage-rows.js';
import { visibleSchemasRequest } from '../../checks/verify/shared-database/visible-schemas.js';
import type { Identity } from '../../cluster-file/cluster.js';
import type { CheckContext } from '../../engine/check.js';
import { userIdentities } from '../../engine/nodes.js';
import { bracketRequest } from '../../engine/probes/bracket.js';
import { redisRequest } from '../../engine/probes/redis.js';
import { canaryTokenStatements } from '../../engine/probes/token-row.js';
import type { BracketRequest, RedisRequest, SqlRequest } from '../../model/probe-request.js';
import { Secret } from '../../model/secret.js';

// `doctor` tests the permissions of the MySQL and Redis accounts by sending a sample of every statement that the checks send.

const FIRST_READING = 0;

export function mysqlReads(ctx: CheckContext): readonly SqlRequest[] {
  const usageChat = chatThatWritesUsage(ctx);
  const testUser = dashboardTestUser(ctx);
  const clock = clockRequest(ctx, { kind: 'mysql', name: 'mysql' }, FIRST_READING);
  return [
    columnsRequest(ctx),
    ...inventoryRequests(ctx),
    ...userIdentities(ctx.cluster).map((identity) => activeTokenRequest(ctx, identity)),
    ...ctx.cluster.identities.map((identity) => tokenOwnerRequest(ctx, identity)),
    ...(usageChat === undefined ? [] : [usageCountRequest(usageChat)]),
    ...cacheWritingChats(ctx)
      .filter(({ model }) => model.kind === 'user-provider')
      .map((chat) => userEndpointRequest(chat)),
    ...globalRoutesOf(ctx).map(({ model }) => tenantsRequest(model.id)),
    ...(testUser === undefined ? [] : [leftoversRequest(testUser)]),
    ...(clock.kind === 'sql' ? [clock] : []),
    connectionsRequest('first'),
    settingsRequest,
    tokenLookupRequest,
  ];
}

/** No user has this name. A write statement for this user still needs its permission, but changes no row. */
const NONEXISTENT_USER: Identity = { id: 'nobody', kind: 'user', username: 'aisbf-check: no such user', token: new Secret('none', 'none') };

export function canaryStatements(ctx: CheckContext): readonly BracketRequest[] {
  const row = canaryTokenStatements(ctx, NONEXISTENT_USER, 'doctor');
  // Only a `bracketRequest` can carry a write statement. It runs its `setup` statements and then sends its `stimuli`, of which there are
  // none here. The effect is declared as `read`, because the statements change no row.
  return [row.deleteLeftovers, row.insert, row.count, row.setActive(0), row.remove].map((statement) =>
    bracketRequest({ title: `right for: ${statement.key}`, effect: 'read', setup: [{ ...statement, effect: 'read' }], stimuli: [] }),
  );
}

export const nodesAccountReads = (ctx: CheckContext): readonly SqlRequest[] => [visibleSchemasRequest(ctx)];

/** SELECT is not listed, because it is sent anyway before the other commands. */
export const redisCommands: readonly RedisRequest[] = [
  redisRequest({ name: 'ttl', key: 'aisbf-check:doctor' }),
  redisRequest({ name: 'time' }),
  redisRequest({ name: 'scan', pattern: 'aisbf-check:doctor' }),
];
