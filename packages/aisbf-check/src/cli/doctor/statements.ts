import { dashboardTestUser, leftoversRequest } from '../../checks/audit/config-convergence/dashboard-user.js';
import { globalRoutesOf, tenantsRequest } from '../../checks/audit/isolation/same-id.js';
import { clockRequest } from '../../checks/verify/clock-skew/clocks.js';
import { connectionsRequest, settingsRequest, tokenLookupRequest } from '../../checks/verify/database-state/requests.js';
import { tokenOwnerRequest } from '../../checks/verify/identities/token-owner.js';
import { columnsRequest } from '../../checks/verify/migration-level/columns.js';
import { userEndpointRequest } from '../../checks/verify/shared-cache/cache-endpoint.js';
import { cacheWritingChats } from '../../checks/verify/shared-cache/writers.js';
import { activeTokenRequest } from '../../checks/verify/shared-database/known-token.js';
import { inventoryRequests } from '../../checks/verify/shared-database/schema.js';
import { chatThatWritesUsage, usageCountRequest } from '../../checks/verify/shared-database/usage-rows.js';
import { visibleSchemasRequest } from '../../checks/verify/shared-database/visible.js';
import type { Identity } from '../../cluster-file/cluster.js';
import type { CheckContext } from '../../engine/check.js';
import { userIdentities } from '../../engine/nodes.js';
import { bracketRequest } from '../../engine/probes/bracket.js';
import { redisRequest } from '../../engine/probes/redis.js';
import { canaryTokenStatements } from '../../engine/probes/token-row.js';
import type { BracketRequest, RedisRequest, SqlRequest } from '../../model/probe-request.js';
import { Secret } from '../../model/secret.js';

// `doctor` tests the permissions of the MySQL and Redis accounts by sending a sample of every statement that the checks send.
// This file collects those samples from the checks.

/** Selects the first of a check's repeated readings of a clock. */
const FIRST_READING = 0;

/** Returns one of each statement that the checks send with the account in `mysql.url`. */
export function mysqlReads(ctx: CheckContext): readonly SqlRequest[] {
  const usageChat = chatThatWritesUsage(ctx);
  const testUser = dashboardTestUser(ctx);
  const clock = clockRequest(ctx, { kind: 'mysql', name: 'mysql' }, FIRST_READING);
  return [
    // These read the schema.
    columnsRequest(ctx),
    ...inventoryRequests(ctx),
    // These read the state and the owner of each token.
    ...userIdentities(ctx.cluster).map((identity) => activeTokenRequest(ctx, identity)),
    ...ctx.cluster.identities.map((identity) => tokenOwnerRequest(ctx, identity)),
    ...(usageChat === undefined ? [] : [usageCountRequest(usageChat)]),
    // These read the endpoints of users' own providers, for the chats that can put an entry into the response cache.
    ...cacheWritingChats(ctx)
      .filter(({ model }) => model.kind === 'user-provider')
      .map((chat) => userEndpointRequest(chat)),
    // These find the users who have a route with the same id as a global route.
    ...globalRoutesOf(ctx).map(({ model }) => tenantsRequest(model.id)),
    // This finds test data that earlier runs left behind.
    ...(testUser === undefined ? [] : [leftoversRequest(testUser)]),
    // These read the server's clock, connections and settings, and the tables of a token lookup.
    ...(clock.kind === 'sql' ? [clock] : []),
    connectionsRequest('first'),
    settingsRequest,
    tokenLookupRequest,
  ];
}

/** No user has this name. A write statement for this user still needs its permission, but changes no row. */
const NONEXISTENT_USER: Identity = { id: 'nobody', kind: 'user', username: 'aisbf-check: no such user', token: new Secret('none', 'none') };

/** Returns the statements with which checks write and delete a canary (test) row through `mysql.writeUrl`, each as a separate request. */
export function canaryStatements(ctx: CheckContext): readonly BracketRequest[] {
  const row = canaryTokenStatements(ctx, NONEXISTENT_USER, 'doctor');
  // Only a `bracketRequest` can carry a write statement. It runs its `setup` statements and then sends its `stimuli`, of which there are
  // none here. The effect is declared as `read`, because the statements change no row.
  return [row.deleteLeftovers, row.insert, row.count, row.setActive(0), row.remove].map((statement) =>
    bracketRequest({ title: `right for: ${statement.key}`, effect: 'read', setup: [{ ...statement, effect: 'read' }], stimuli: [] }),
  );
}

/** Returns the statements that checks send with the account in `mysql.nodesAccount`. */
export const nodesAccountReads = (ctx: CheckContext): readonly SqlRequest[] => [visibleSchemasRequest(ctx)];

/** One of each command that checks send to Redis. SELECT is not listed, because it is sent anyway before the other commands. */
export const redisCommands: readonly RedisRequest[] = [
  redisRequest({ name: 'ttl', key: 'aisbf-check:doctor' }),
  redisRequest({ name: 'time' }),
  redisRequest({ name: 'scan', pattern: 'aisbf-check:doctor' }),
];
