import { digest } from '../../model/key.js';
import type { Change, ConvergenceRequest, HttpRequest, Sight, SqlRequest, Watcher } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { probedNodes } from '../core/nodes.js';
import { mostSends } from '../core/retries.js';
import { convergenceRequest } from '../probes/convergence.js';
import { reloadRequest, removeRotation, saveRotation } from '../probes/dashboard.js';
import { asIdentity, getRequest, toNode } from '../probes/http.js';
import { sqlRequest } from '../probes/sql.js';
import { windowMs } from '../scenarios/convergence.js';
import { MARK, MAX_LEFTOVERS, OWN, type Person } from './person.js';

type ChangeName = 'saved' | 'removed';

const isThere = ({ identity }: Person, id: string, name: ChangeName): SqlRequest =>
  sqlRequest({
    title: `rotation there, after it was ${name}`,
    sql: `SELECT rotation_id AS id FROM user_rotations WHERE rotation_id = ? AND ${OWN}`,
    params: [id, identity.username ?? ''],
    nth: name,
  });

/** The models of that user, once more for each change and place: its responses are other ones. */
function nodeWatcher(ctx: CheckContext, { account, identity }: Person, node: string, id: string, name: ChangeName): Watcher {
  const listed = (present: boolean): Sight => ({ kind: 'item', list: 'data', key: 'id', value: `rotation/${id}`, present });
  return {
    node,
    // What a node once read of a user it keeps; without this an earlier listing would be all that it shows.
    first: [reloadRequest(ctx, node, account, `${id} ${name}`)],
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

function changeOf(ctx: CheckContext, person: Person, id: string, name: ChangeName, make: HttpRequest): Change {
  const nodes = probedNodes(ctx.cluster).map((node) => nodeWatcher(ctx, person, node.id, id, name));
  const stored = (present: boolean): Sight => ({ kind: 'rows', present });
  const inStore: Watcher = { ask: isThere(person, id, name), until: stored(name === 'saved'), meanwhile: stored(name !== 'saved') };
  return { name, make, withinMs: windowMs(ctx), watchers: [inStore, ...nodes] };
}

/** A rotation without members that is saved on the dashboard of one node and removed again, and what shows that it was. */
export interface Series {
  /** The node. */
  readonly anchor: string;
  readonly save: HttpRequest;
  /** What reads whether the declared database has it then. */
  readonly stored: SqlRequest;
  /** What reads whether it still has it after the removal. */
  readonly kept: SqlRequest;
  /** All of it: the database and the API of all nodes are to show both changes. */
  readonly question: ConvergenceRequest;
}

/** @param leftovers rotations of killed runs, which are removed first */
export function saveSeries(ctx: CheckContext, person: Person, anchor: string, leftovers: readonly string[]): Series {
  const { account, identity } = person;
  const id = `${MARK}${digest([ctx.seed, anchor])}`;
  const remove = (one: string): HttpRequest => removeRotation(ctx, anchor, account, one);
  const save = saveRotation(ctx, anchor, account, id, { model_name: `${MARK}${ctx.seed}`, providers: [] });
  const request = convergenceRequest({
    title: `a rotation of ${identity.username ?? ''} saved on the dashboard of ${anchor}, and removed`,
    effect: 'mutates',
    setup: leftovers.map(remove),
    changes: [changeOf(ctx, person, id, 'saved', save), changeOf(ctx, person, id, 'removed', remove(id))],
    teardown: [remove(id)],
    // Whoever asks next finds what the database holds, not what it held meanwhile.
    afterwards: probedNodes(ctx.cluster).map((node) => reloadRequest(ctx, node.id, account, `${id} afterwards`)),
  });
  const manualTeardown = sqlRequest({
    title: 'rotation removed by hand',
    effect: 'mutates',
    sql: `DELETE FROM user_rotations WHERE rotation_id = ? AND ${OWN} LIMIT 1`,
    params: [id, identity.username ?? ''],
  });
  return {
    anchor,
    save,
    stored: isThere(person, id, 'saved'),
    kept: isThere(person, id, 'removed'),
    question: { ...request, manualTeardown },
  };
}

/** Requests that one such series can take: each node is made to look and asked for each change, then made to look once more. */
export function mostOfSeries(ctx: CheckContext): number {
  const nodes = probedNodes(ctx.cluster).length;
  return MAX_LEFTOVERS + 2 * (1 + nodes * 2 * mostSends(windowMs(ctx))) + 1 + nodes;
}
