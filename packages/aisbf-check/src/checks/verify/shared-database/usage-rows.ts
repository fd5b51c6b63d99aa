import type { Identity, Route } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { callableRoutes, callerOf, cheapestOf } from '../../../engine/declared-routes.js';
import { isEffectAllowed } from '../../../engine/nodes.js';
import { providerRoutingKind } from '../../../engine/probes/chat.js';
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

/** Builds the query that counts the rows of this token and provider. Equal queries are sent once, so a new count needs a new label (`nth`). */
export const usageCountRequest = ({ identity, model }: CountedChat, nth?: string): SqlRequest =>
  sqlRequest({
    title: `usage rows of ${identity.id} for ${model.id}`,
    sql: COUNT_SQL,
    params: [{ tokenOf: identity.id }, model.id],
    ...omitUndefined({ nth }),
    factors: { identity: identity.id },
  });

/**
 * Chooses the chat whose usage rows are counted, from the declared routes that lead a user directly to a provider. A user's own provider
 * is preferred to a global one.
 *
 * @example Of `alpha/chat-model` as `admin` and `user-provider:alice-home` as `alice`, the second is chosen. A rotation never is.
 */
export function chatThatWritesUsage(ctx: CheckContext): CountedChat | undefined {
  const candidates = callableRoutes(ctx).flatMap((route) => directUserChatsOn(ctx, route));
  // `cheapestOf` keeps the routes listed under `routes`, whose chats are sent anyway. Routes that only test specs call are the fallback.
  const chats = cheapestOf(candidates).map(({ chat }) => chat);
  return chats.find(({ model }) => model.kind === 'user-provider') ?? chats[0];
}

/** Returns a chat for each user who can call this route, if the route names a single provider. */
function directUserChatsOn(ctx: CheckContext, route: Route): readonly { readonly route: Route; readonly chat: CountedChat }[] {
  const model = ctx.contract.parseModel(route.model);
  if (model === undefined || providerRoutingKind(model) !== 'direct') return [];
  return route.identities.flatMap((id) => {
    const identity = callerOf(ctx.cluster, route, id);
    if (identity?.kind !== 'user' || identity.username === undefined) return [];
    // This AISBF release must have an API path from the user to the model, and be able to serve it.
    const canCallModel = ctx.contract.chatTarget(model, identity) !== undefined && ctx.contract.serves(model, identity);
    return canCallModel ? [{ route, chat: { identity, model } }] : [];
  });
}

/**
 * Returns the chat for checks that report a missing usage row as lost, or undefined without both permissions. `spends` allows the chat.
 * `mutates` allows the test row which proves that a node uses the declared database. Without that proof, the row may just be elsewhere.
 */
export function chatForUsageCounting(ctx: CheckContext): CountedChat | undefined {
  const isAllowed = isEffectAllowed(ctx, 'spends') && isEffectAllowed(ctx, 'mutates');
  return isAllowed ? chatThatWritesUsage(ctx) : undefined;
}
