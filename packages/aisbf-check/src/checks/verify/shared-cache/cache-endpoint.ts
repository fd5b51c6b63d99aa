import { z } from 'zod';
import type { Identity, RedisTarget } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { specRouteTo } from '../../../engine/declared-routes.js';
import type { Reading } from '../../../engine/endpoint.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { globalIdentities } from '../../../engine/nodes.js';
import { type ChatOptions, cacheKeyOf } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { needMissing, skippedForMissingSetting } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import { providerEndpoint } from './cached-chat.js';

/** An identity and a model whose chat writes an entry to the response cache. */
export interface CachedModel {
  readonly identity: Identity;
  readonly model: ModelRef;
}

/** Builds the query for the endpoint of a user's provider, which only the database has. The other settings are not read: they include API keys. */
export function userEndpointRequest({ identity, model }: CachedModel): SqlRequest {
  return sqlRequest({
    title: `endpoint of ${identity.username}'s own ${model.id}`,
    sql: "SELECT JSON_UNQUOTE(JSON_EXTRACT(p.config, '$.endpoint')) AS endpoint FROM user_providers p JOIN users u ON u.id = p.user_id WHERE u.username = ? AND p.provider_id = ?",
    params: [identity.username ?? '', model.id],
  });
}

const endpointRow = z.looseObject({ endpoint: z.string() });

function* readUserEndpoint(ctx: CheckContext, chat: CachedModel): Judging<Reading<string>> {
  if (ctx.cluster.mysql === undefined)
    end(skippedForMissingSetting('mysql', `the endpoint of ${chat.model.id} is not known without the database`));
  const request = userEndpointRequest(chat);
  const { outcome } = yield* observe(request);
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) end(noResponse);
  const rows = outcome.kind === 'answered' && outcome.answer.kind === 'sql' ? outcome.answer.rows : [];
  const row = endpointRow.safeParse(rows[0]);
  if (!row.success) end(needMissing('an endpoint', `the database names no endpoint of ${chat.model.id}`));
  return { value: row.data.endpoint, evidence: [request.key] };
}

/**
 * Returns the provider endpoint that this node puts into its response cache keys, or '' for rotations and autoselects. Ends the test case if
 * the endpoint cannot be read.
 */
export function* cacheKeyEndpoint(ctx: CheckContext, node: string, chat: CachedModel): Judging<Reading<string>> {
  const { model } = chat;
  if (model.kind === 'user-provider') return yield* readUserEndpoint(ctx, chat);
  if (model.kind === 'provider') return yield* providerEndpoint(ctx, toNode(node), model.id);
  return { value: '', evidence: [] };
}

/** The key of a direct chat holds the provider's endpoint, which only a global token can read. On a spec's route, a scan finds the entry. */
export const needsScanForKey = (ctx: CheckContext, model: ModelRef): boolean =>
  model.kind === 'provider' && globalIdentities(ctx.cluster).length === 0 && specRouteTo(ctx, model) !== undefined;

export const responseKey = (
  ctx: CheckContext,
  redis: RedisTarget,
  chat: Pick<ChatOptions, 'to' | 'identity' | 'model' | 'nth'>,
  endpoint: string,
): string => redis.responsePrefix + cacheKeyOf(ctx, chat, endpoint);
