import { clockRequest } from '../../checks/clock-skew/clocks.js';
import { dashboardTestUser, leftoversRequest } from '../../checks/config-convergence/dashboard-user.js';
import type { CheckContext } from '../../checks/core/check.js';
import { userIdentities } from '../../checks/core/nodes.js';
import { connectionsRequest, lookUpRequest, settingsRequest } from '../../checks/database-state/requests.js';
import { globalRoutesOf, tenantsRequest } from '../../checks/isolation/same-id.js';
import { bracketRequest } from '../../checks/probes/bracket.js';
import { redisRequest } from '../../checks/probes/redis.js';
import { tokenRow } from '../../checks/probes/token-row.js';
import { userEndpointRequest } from '../../checks/scenarios/cache-endpoint.js';
import { columnsRequest } from '../../checks/scenarios/columns.js';
import { ownerRequest } from '../../checks/scenarios/token-owner.js';
import { completionRoute, usageCount } from '../../checks/scenarios/usage-rows.js';
import { writersOf } from '../../checks/shared-cache/writers.js';
import { activeTokenRequest } from '../../checks/shared-database/known-token.js';
import { inventoryRequests } from '../../checks/shared-database/schema.js';
import { visibleRequest } from '../../checks/shared-database/visible.js';
import type { Identity } from '../../cluster-file/cluster.js';
import type { BracketRequest, RedisRequest, SqlRequest } from '../../model/probe-request.js';
import { Secret } from '../../model/secret.js';

/** Returns one of each statement that the checks send with the account in `mysql.url`. `doctor` runs them to test its permissions. */
export function mysqlReads(ctx: CheckContext): readonly SqlRequest[] {
  const route = completionRoute(ctx);
  const user = dashboardTestUser(ctx);
  const clock = clockRequest(ctx, { kind: 'mysql', name: 'mysql' }, 0);
  return [
    columnsRequest(ctx),
    ...inventoryRequests(ctx),
    ...userIdentities(ctx.cluster).map((identity) => activeTokenRequest(ctx, identity)),
    ...ctx.cluster.identities.map((identity) => ownerRequest(ctx, identity)),
    ...(route === undefined ? [] : [usageCount(route)]),
    ...writersOf(ctx).flatMap((writer) => (writer.model.kind === 'user-provider' ? [userEndpointRequest(writer)] : [])),
    ...globalRoutesOf(ctx).map(({ model }) => tenantsRequest(model.id)),
    ...(user === undefined ? [] : [leftoversRequest(user)]),
    ...(clock.kind === 'sql' ? [clock] : []),
    connectionsRequest('first'),
    settingsRequest,
    lookUpRequest,
  ];
}

/** No user has this name, so the canary statements need all their permissions but change no row. */
const NONEXISTENT_USER: Identity = { id: 'nobody', kind: 'user', username: 'aisbf-check: no such user', token: new Secret('none', 'none') };

/** Returns the statements with which checks write and delete a canary (test) row through `mysql.writeUrl`, each as a separate request. */
export function canaryStatements(ctx: CheckContext): readonly BracketRequest[] {
  const row = tokenRow(ctx, NONEXISTENT_USER, 'doctor');
  return [row.deleteLeftovers, row.insert, row.count, row.setActive(0), row.remove].map((statement) =>
    bracketRequest({ title: `right for: ${statement.key}`, effect: 'read', setup: [{ ...statement, effect: 'read' }], stimuli: [] }),
  );
}

/** Returns the statements that checks send with the account in `mysql.nodesAccount`. */
export const nodesAccountReads = (ctx: CheckContext): readonly SqlRequest[] => [visibleRequest(ctx)];

/** One of each command that checks send to Redis. SELECT is not listed, because it is sent before all others. */
export const redisCommands: readonly RedisRequest[] = [
  redisRequest({ name: 'ttl', key: 'aisbf-check:doctor' }),
  redisRequest({ name: 'time' }),
  redisRequest({ name: 'scan', pattern: 'aisbf-check:doctor' }),
];
