import { z } from 'zod';
import type { Identity, RedisTarget } from '../../../cluster-file/cluster.js';
import type { ModelRef } from '../../../contracts/contract.js';
import type { CheckContext } from '../../../engine/check.js';
import { specRouteTo } from '../../../engine/declared-routes.js';
import type { Reading } from '../../../engine/endpoint.js';
import { end, type Judging, observe } from '../../../engine/judging.js';
import { globalIdentities } from '../../../engine/nodes.js';
import { sqlResponseOf } from '../../../engine/outcomes.js';
import { type ChatOptions, cacheKeyOf } from '../../../engine/probes/chat.js';
import { toNode } from '../../../engine/probes/http.js';
import { sqlRequest } from '../../../engine/probes/sql.js';
import { needMissing, skippedForMissingSetting } from '../../../engine/results.js';
import { withoutResponse } from '../../../engine/without-response.js';
import type { SqlRequest } from '../../../model/probe-request.js';
import { providerEndpoint } from './cached-chat.js';

// The Redis key of a cached response holds the endpoint (the URL) of the provider. To predict the key, this tool must find that endpoint.

/** An identity and a model whose chat writes an entry to the response cache. */
export interface CacheableCall {
  readonly identity: Identity;
  readonly model: ModelRef;
  /** Set if the usual chat, which other checks share, is too old. */
  readonly nth?: 'fresh';
}

/**
 * Returns the Redis key under which a node should cache the response to this chat. The prompt is derived from the fields of `chat`.
 *
 * @example `aisbf:prod:response:endpoint:http://alpha:11434|model:chat-model|msgs:HASH|temp:1.0`
 */
export const responseKey = (
  ctx: CheckContext,
  redis: RedisTarget,
  chat: Pick<ChatOptions, 'to' | 'identity' | 'model' | 'nth'>,
  endpoint: string,
): string => redis.responsePrefix + cacheKeyOf(ctx, chat, endpoint);

/**
 * Returns the provider endpoint that this node puts into its response cache keys. Ends the test case if it cannot be read.
 *
 * @example For `alpha/chat-model`, it is the URL that the node lists for `alpha`. For `user-provider:alice-home`, it is read from MySQL.
 * For a rotation or autoselect, which chooses among several providers, the key has an empty endpoint.
 */
export function* cacheKeyEndpoint(ctx: CheckContext, node: string, call: CacheableCall): Judging<Reading<string>> {
  const { model } = call;
  if (model.kind === 'user-provider') return yield* readUserEndpoint(ctx, call);
  if (model.kind === 'provider') return yield* providerEndpoint(ctx, toNode(node), model.id);
  return { value: '', evidence: [] };
}

/**
 * Whether the entry is searched with a scan of Redis, because the cluster file has no global (cluster-wide) token to read the provider's
 * endpoint with. The scan lets a minimal file, which has only specs (the user's own tests), still test the cache. A model that is listed
 * under `routes` gets no such fallback: its chat is skipped, and the result asks for a global token.
 */
export function needsScanForKey(ctx: CheckContext, model: ModelRef): boolean {
  const isEndpointUnreadable = model.kind === 'provider' && globalIdentities(ctx.cluster).length === 0;
  const isCalledOnlyBySpecs = specRouteTo(ctx, model) !== undefined;
  return isEndpointUnreadable && isCalledOnlyBySpecs;
}

/** Builds the query for the endpoint of a user's provider, which only the database has. The other settings are not read: they include API keys. */
export function userEndpointRequest({ identity, model }: CacheableCall): SqlRequest {
  return sqlRequest({
    title: `endpoint of ${identity.username}'s own ${model.id}`,
    sql: "SELECT JSON_UNQUOTE(JSON_EXTRACT(p.config, '$.endpoint')) AS endpoint FROM user_providers p JOIN users u ON u.id = p.user_id WHERE u.username = ? AND p.provider_id = ?",
    params: [identity.username ?? '', model.id],
  });
}

const endpointRow = z.looseObject({ endpoint: z.string() });

function* readUserEndpoint(ctx: CheckContext, call: CacheableCall): Judging<Reading<string>> {
  const provider = call.model.id;
  if (ctx.cluster.mysql === undefined)
    end(skippedForMissingSetting('mysql', `the endpoint of ${provider} is not known without the database`));
  const request = userEndpointRequest(call);
  const { outcome } = yield* observe(request);
  const noResponse = withoutResponse(request, outcome);
  if (noResponse !== undefined) end(noResponse);
  const row = endpointRow.safeParse(sqlResponseOf(outcome)?.rows[0]);
  if (!row.success) end(needMissing('an endpoint', `the database names no endpoint of ${provider}`));
  return { value: row.data.endpoint, evidence: [request.key] };
}
