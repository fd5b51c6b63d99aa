import type { CheckContext } from '../../../engine/check.js';
import { convergenceWindowMs } from '../../../engine/convergence.js';
import { probedNodes } from '../../../engine/nodes.js';
import { convergenceRequest } from '../../../engine/probes/convergence.js';
import { reloadRequest, removeRotationRequest, saveRotationRequest } from '../../../engine/probes/dashboard.js';
import { asIdentity, getRequest, toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { maxPollsWithin } from '../../../engine/retries.js';
import { digest } from '../../../model/key.js';
import type { Change, ConvergenceRequest, HttpRequest, ResponseCondition, SqlRequest, Watcher } from '../../../model/probe-request.js';
import { type DashboardUser, MAX_LEFTOVERS, OWNED_BY_USER_SQL, TEST_ROTATION_PREFIX } from './dashboard-user.js';

type ChangeName = 'saved' | 'removed';

const rotationQuery = ({ identity }: DashboardUser, id: string, name: ChangeName): SqlRequest =>
  sqlRequest({
    title: `rotation there, after it was ${name}`,
    sql: `SELECT rotation_id AS id FROM user_rotations WHERE rotation_id = ? AND ${OWNED_BY_USER_SQL}`,
    params: [id, identity.username ?? ''],
    nth: name,
  });

function nodeWatcher(ctx: CheckContext, { account, identity }: DashboardUser, node: string, id: string, name: ChangeName): Watcher {
  const listed = (present: boolean): ResponseCondition => ({ kind: 'item', list: 'data', key: 'id', value: `rotation/${id}`, present });
  return {
    node,
    // Without this reload, the node would keep serving its cached configuration.
    first: [reloadRequest(ctx, node, account, `${id} ${name}`)],
    // `nth` gives the request a different key for each of the 2 changes.
    ask: getRequest(ctx, {
      to: toNode(node),
      bearer: asIdentity(identity.id),
      path: `/api/u/${encodeURIComponent(identity.username ?? '')}/models`,
      nth: `${id} ${name}`,
    }),
    until: listed(name === 'saved'),
    meanwhile: listed(name !== 'saved'),
  };
}

function changeOf(ctx: CheckContext, user: DashboardUser, id: string, name: ChangeName, make: HttpRequest): Change {
  const nodes = probedNodes(ctx.cluster).map((node) => nodeWatcher(ctx, user, node.id, id, name));
  const stored = (present: boolean): ResponseCondition => ({ kind: 'rows', present });
  const databaseWatcher: Watcher = {
    ask: rotationQuery(user, id, name),
    until: stored(name === 'saved'),
    meanwhile: stored(name !== 'saved'),
  };
  return { name, make, withinMs: convergenceWindowMs(ctx), watchers: [databaseWatcher, ...nodes] };
}

/** The probes that save an empty rotation on one node's dashboard, remove it again, and verify both changes. */
export interface SaveSeries {
  readonly anchor: string;
  readonly save: HttpRequest;
  /** Reads whether the declared database has the rotation after the save. */
  readonly queryAfterSave: SqlRequest;
  /** Reads whether the database still has it after the removal. */
  readonly queryAfterRemoval: SqlRequest;
  /** The complete probe: it makes both changes and polls the database and every node for each. */
  readonly request: ConvergenceRequest;
}

/** @param leftovers the ids of rotations left by killed runs, which are removed first */
export function saveSeries(ctx: CheckContext, user: DashboardUser, anchor: string, leftovers: readonly string[]): SaveSeries {
  const { account, identity } = user;
  const id = `${TEST_ROTATION_PREFIX}${digest([ctx.seed, anchor])}`;
  const remove = (rotationId: string): HttpRequest => removeRotationRequest(ctx, anchor, account, rotationId);
  const save = saveRotationRequest(ctx, anchor, account, id, { model_name: `${TEST_ROTATION_PREFIX}${ctx.seed}`, providers: [] });
  const request = convergenceRequest({
    title: `a rotation of ${identity.username ?? ''} saved on the dashboard of ${anchor}, and removed`,
    effect: 'mutates',
    setup: leftovers.map(remove),
    changes: [changeOf(ctx, user, id, 'saved', save), changeOf(ctx, user, id, 'removed', remove(id))],
    teardown: [remove(id)],
    // A final reload keeps the nodes from serving the temporary rotation to later requests.
    afterwards: probedNodes(ctx.cluster).map((node) => reloadRequest(ctx, node.id, account, `${id} afterwards`)),
  });
  const manualTeardown = sqlRequest({
    title: 'rotation removed by hand',
    effect: 'mutates',
    sql: `DELETE FROM user_rotations WHERE rotation_id = ? AND ${OWNED_BY_USER_SQL} LIMIT 1`,
    params: [id, identity.username ?? ''],
  });
  return {
    anchor,
    save,
    queryAfterSave: rotationQuery(user, id, 'saved'),
    queryAfterRemoval: rotationQuery(user, id, 'removed'),
    request: { ...request, manualTeardown },
  };
}

/** Each node is reloaded and polled for each change, and reloaded again at the end. */
export function maxSeriesRequests(ctx: CheckContext): number {
  const nodes = probedNodes(ctx.cluster).length;
  const requestsPerPoll = 2;
  const requestsPerChange = 1 + nodes * requestsPerPoll * maxPollsWithin(convergenceWindowMs(ctx));
  const teardownRequests = 1 + nodes;
  return MAX_LEFTOVERS + 2 * requestsPerChange + teardownRequests;
}
