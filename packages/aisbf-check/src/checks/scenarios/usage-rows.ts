import type { Identity } from '../../cluster-file/cluster.js';
import type { ModelRef } from '../../contracts/contract.js';
import { omitUndefined } from '../../model/omit-undefined.js';
import type { SqlRequest } from '../../model/probe-request.js';
import type { CheckContext } from '../core/check.js';
import { allowed, completingRoutes, identityOf } from '../core/nodes.js';
import { sqlRequest } from '../probes/sql.js';

/** A direct chat with a user's token. On every release that was measured, it writes exactly one row to `user_token_usage`. */
export interface CountedChat {
  readonly identity: Identity;
  readonly model: ModelRef;
}

const COUNT_SQL =
  'SELECT COUNT(*) AS n FROM user_token_usage g JOIN user_api_tokens t ON t.id = g.token_id WHERE t.token = ? AND g.provider_id = ?';

export const isUsageCount = ({ sql }: SqlRequest): boolean => sql === COUNT_SQL;

/** Builds the query that counts the usage rows of a token for a provider. */
export const usageCount = ({ identity, model }: CountedChat, nth?: string): SqlRequest =>
  sqlRequest({
    title: `usage rows of ${identity.id} for ${model.id}`,
    sql: COUNT_SQL,
    params: [{ tokenOf: identity.id }, model.id],
    ...omitUndefined({ nth }),
    factors: { identity: identity.id },
  });

/** Finds a declared route whose chats write usage rows, and returns its identity and model. It prefers a user's own provider. */
export function completionRoute(ctx: CheckContext): CountedChat | undefined {
  const candidates = completingRoutes(ctx.cluster).flatMap((route): readonly CountedChat[] => {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'provider' && model?.kind !== 'user-provider') return [];
    return route.identities.flatMap((id) => {
      const identity = identityOf(ctx.cluster, id);
      if (identity?.kind !== 'user' || identity.username === undefined) return [];
      const canCallModel = ctx.contract.chatTarget(model, identity) !== undefined && ctx.contract.serves(model, identity);
      return canCallModel ? [{ identity, model }] : [];
    });
  });
  return candidates.find(({ model }) => model.kind === 'user-provider') ?? candidates[0];
}

/**
 * Returns the {@link completionRoute} if the run may count the rows of all its chats. That needs the permissions to send chats (`spends`)
 * and to insert a test token (`mutates`). The test token shows which nodes use the declared database and so must write usage rows to it.
 */
export const countedRoute = (ctx: CheckContext): CountedChat | undefined =>
  allowed(ctx, 'spends') && allowed(ctx, 'mutates') ? completionRoute(ctx) : undefined;
