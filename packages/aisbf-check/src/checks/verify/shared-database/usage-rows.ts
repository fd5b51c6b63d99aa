import type { Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { callableRoutes, callerOf, cheapestOf } from '../../../engine/declared-routes.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { SqlRequest } from '../../../model/probe-request.js';

/**
 * A chat with a user's token to a single provider (`model.id`). On every release that was measured, it writes exactly 1 usage row to
 * `user_token_usage`.
 */
export interface CountedChat {
  readonly identity: Identity;
  readonly model: ModelRef;
}

const COUNT_SQL =
  'SELECT COUNT(*) AS n FROM user_token_usage g JOIN user_api_tokens t ON t.id = g.token_id WHERE t.token = ? AND g.provider_id = ?';

export const isUsageCount = ({ sql }: SqlRequest): boolean => sql === COUNT_SQL;

export const usageCountRequest = ({ identity, model }: CountedChat, nth?: string): SqlRequest =>
  sqlRequest({
    title: `usage rows of ${identity.id} for ${model.id}`,
    sql: COUNT_SQL,
    params: [{ tokenOf: identity.id }, model.id],
    ...omitUndefined({ nth }),
    factors: { identity: identity.id },
  });

export function chatThatWritesUsage(ctx: CheckContext): CountedChat | undefined {
  const candidates = callableRoutes(ctx).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'provider' && model?.kind !== 'user-provider') return [];
    return route.identities.flatMap((id) => {
      const identity = callerOf(ctx.cluster, route, id);
      if (identity?.kind !== 'user' || identity.username === undefined) return [];
      const canCallModel = ctx.contract.chatTarget(model, identity) !== undefined && ctx.contract.serves(model, identity);
      return canCallModel ? [{ route, chat: { identity, model } }] : [];
    });
  });
  const chats = cheapestOf(candidates).map(({ chat }) => chat);
  return chats.find(({ model }) => model.kind === 'user-provider') ?? chats[0];
}

/** Counting needs `mutates` too: only a canary row proves that a node uses the declared database, and so must log its chats in it. */
export const chatForUsageCounting = (ctx: CheckContext): CountedChat | undefined =>
  isEffectAllowed(ctx, 'spends') && isEffectAllowed(ctx, 'mutates') ? chatThatWritesUsage(ctx) : undefined;
