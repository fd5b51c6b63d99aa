import type { Route } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { routesOf } from '../../../engine/declared-routes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import type { Outcome } from '../../../model/observation.js';
import type { SqlRequest } from '../../../model/probe-request.js';

// A user's rotation or autoselect can have the same id as a global one. Nodes cache responses by that id alone (see docs/internals/aisbf
// 5.3), so such a user may get the responses of other clients.

/** A route that uses a global rotation or autoselect, which the nodes' configuration files define. */
export interface GlobalRoute {
  readonly route: Route;
  readonly model: Exclude<ModelRef, { readonly kind: 'provider' }>;
}

export const globalRoutesOf = (ctx: CheckContext): readonly GlobalRoute[] =>
  routesOf(ctx).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    return model?.kind === 'rotation' || model?.kind === 'autoselect' ? [{ route, model }] : [];
  });

/** Asking a node instead of MySQL would make it cache the users' configuration. */
export const tenantsRequest = (id: string): SqlRequest =>
  sqlRequest({
    title: `users with a rotation or autoselect ${id}`,
    sql: ['rotation', 'autoselect']
      .map((kind) => `SELECT u.username, '${kind}' AS kind FROM user_${kind}s c JOIN users u ON u.id = c.user_id WHERE c.${kind}_id = ?`)
      .join(' UNION ALL '),
    params: [id, id],
  });

/** A user who has a rotation or autoselect of the same id as a global one. */
export interface Tenant {
  readonly username: string;
  readonly kind: 'user-rotation' | 'user-autoselect';
}

export function tenantsIn(outcome: Outcome): readonly Tenant[] | undefined {
  if (outcome.kind !== 'answered' || outcome.answer.kind !== 'sql') return undefined;
  return outcome.answer.rows.map(({ username, kind }) => ({
    username: String(username),
    kind: kind === 'rotation' ? 'user-rotation' : 'user-autoselect',
  }));
}
