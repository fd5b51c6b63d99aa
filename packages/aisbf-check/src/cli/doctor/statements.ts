import { readingOf } from '../../checks/clock-skew/clocks.js';
import { leftoversRequest, personOf } from '../../checks/config-convergence/person.js';
import type { CheckContext } from '../../checks/core/check.js';
import { userIdentities } from '../../checks/core/nodes.js';
import { connectionsRequest, lookUpRequest, settingsRequest } from '../../checks/database-state/requests.js';
import { subjects, tenantsRequest } from '../../checks/isolation/same-id.js';
import { bracketRequest } from '../../checks/probes/bracket.js';
import { redisRequest } from '../../checks/probes/redis.js';
import { tokenRow } from '../../checks/probes/token-row.js';
import { ownEndpointRequest } from '../../checks/scenarios/cache-endpoint.js';
import { columnsRequest } from '../../checks/scenarios/columns.js';
import { ownerRequest } from '../../checks/scenarios/token-owner.js';
import { completionRoute, usageCount } from '../../checks/scenarios/usage-rows.js';
import { writersOf } from '../../checks/shared-cache/writers.js';
import { heldRequest } from '../../checks/shared-database/known-token.js';
import { inventoryRequests } from '../../checks/shared-database/schema.js';
import { visibleRequest } from '../../checks/shared-database/visible.js';
import type { Identity } from '../../cluster-file/cluster.js';
import type { BracketRequest, RedisRequest, SqlRequest } from '../../model/probe-request.js';
import { Secret } from '../../model/secret.js';

/** Everything that checks read from MySQL by `mysql.url` on this cluster, each statement once. */
export function mysqlReads(ctx: CheckContext): readonly SqlRequest[] {
  const way = completionRoute(ctx);
  const person = personOf(ctx);
  const clock = readingOf(ctx, { kind: 'mysql', name: 'mysql' }, 0);
  return [
    columnsRequest(ctx),
    ...inventoryRequests(ctx),
    ...userIdentities(ctx.cluster).map((identity) => heldRequest(ctx, identity)),
    ...ctx.cluster.identities.map((identity) => ownerRequest(ctx, identity)),
    ...(way === undefined ? [] : [usageCount(way)]),
    ...writersOf(ctx).flatMap((writer) => (writer.model.kind === 'user-provider' ? [ownEndpointRequest(writer)] : [])),
    ...subjects(ctx).map(({ model }) => tenantsRequest(model.id)),
    ...(person === undefined ? [] : [leftoversRequest(person)]),
    ...(clock.kind === 'sql' ? [clock] : []),
    connectionsRequest('first'),
    settingsRequest,
    lookUpRequest,
  ];
}

/** Nobody is called so: the statements of a canary row find no user, so they need every right and change nothing. */
const NOBODY: Identity = { id: 'nobody', kind: 'user', username: 'aisbf-check: no such user', token: new Secret('none', 'none') };

/** The statements on a canary row as the checks send them by `mysql.writeUrl`, each by itself, for a user that does not exist. */
export function canaryStatements(ctx: CheckContext): readonly BracketRequest[] {
  const row = tokenRow(ctx, NOBODY, 'doctor');
  return [row.leftoversRemoved, row.putIn, row.isThere, row.switched(0), row.takenOut].map((statement) =>
    bracketRequest({ title: `right for: ${statement.key}`, effect: 'read', setup: [{ ...statement, effect: 'read' }], stimuli: [] }),
  );
}

/** What is read by `mysql.nodesAccount`. */
export const nodesAccountReads = (ctx: CheckContext): readonly SqlRequest[] => [visibleRequest(ctx)];

/** One of each command that checks send to Redis; the SELECT of the database comes before all. */
export const redisCommands: readonly RedisRequest[] = [
  redisRequest({ name: 'ttl', key: 'aisbf-check:doctor' }),
  redisRequest({ name: 'time' }),
  redisRequest({ name: 'scan', pattern: 'aisbf-check:doctor' }),
];
