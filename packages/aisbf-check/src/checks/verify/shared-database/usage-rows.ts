import type { Identity } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { identityOf, isEffectAllowed, routesExpectedToSucceed } from '../../../engine/nodes.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { omitUndefined } from '../../../model/omit-undefined.js';
import type { SqlRequest } from '../../../model/probe-request.js';

// A node logs each chat of a user as a "usage row" in the MySQL table `user_token_usage`. Checks count these rows before and after a chat
// to see how often, and in which database, the chat was logged. This file builds the query and chooses a suitable chat.

/** A chat with a user's token to a single provider (`model.id`). On every release that was measured, it writes exactly 1 usage row. */
export interface CountedChat {
  readonly identity: Identity;
  readonly model: ModelRef;
}

const COUNT_SQL =
  'SELECT COUNT(*) AS n FROM user_token_usage g JOIN user_api_tokens t ON t.id = g.token_id WHERE t.token = ? AND g.provider_id = ?';

/** True if the query was built by {@link usageCountRequest}. */
export const isUsageCount = ({ sql }: SqlRequest): boolean => sql === COUNT_SQL;

/**
 * Builds the query that counts the usage rows of a token for a provider. `tokenOf` is a placeholder for the identity's secret token.
 * @param nth distinguishes repetitions of the query, which would otherwise be sent only once
 */
export const usageCountRequest = ({ identity, model }: CountedChat, nth?: string): SqlRequest =>
  sqlRequest({
    title: `usage rows of ${identity.id} for ${model.id}`,
    sql: COUNT_SQL,
    params: [{ tokenOf: identity.id }, model.id],
    ...omitUndefined({ nth }),
    factors: { identity: identity.id },
  });

/**
 * Chooses a chat that writes a usage row, among the declared routes that are expected to succeed. It prefers a provider that the user has
 * configured (`user-provider`) to a global one (`provider`).
 */
export function chatThatWritesUsage(ctx: CheckContext): CountedChat | undefined {
  const candidates = routesExpectedToSucceed(ctx.cluster).flatMap((route): readonly CountedChat[] => {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'provider' && model?.kind !== 'user-provider') return [];
    return route.identities.flatMap((id) => {
      const identity = identityOf(ctx.cluster, id);
      if (identity?.kind !== 'user' || identity.username === undefined) return [];
      // The node must have a chat endpoint for this model and identity, and must serve the model to that identity.
      const canCallModel = ctx.contract.chatTarget(model, identity) !== undefined && ctx.contract.serves(model, identity);
      return canCallModel ? [{ identity, model }] : [];
    });
  });
  return candidates.find(({ model }) => model.kind === 'user-provider') ?? candidates[0];
}

/**
 * Like {@link chatThatWritesUsage}, but returns undefined unless the run may send chats (`spends`) and write to the database (`mutates`).
 * Writing is needed to insert a test token. If a node accepts that token, the node uses the declared database and must log its chats in it.
 */
export const chatForUsageCounting = (ctx: CheckContext): CountedChat | undefined =>
  isEffectAllowed(ctx, 'spends') && isEffectAllowed(ctx, 'mutates') ? chatThatWritesUsage(ctx) : undefined;
