import type { CheckContext } from '../../../engine/check.js';
import { attempt, type Judging } from '../../../engine/judging.js';
import { probedNodes } from '../../../engine/nodes.js';
import { cacheKeyEndpoint, responseKey } from '../shared-cache/cache-endpoint.js';
import type { CountedChat } from '../shared-database/usage-rows.js';

/** Returns the key of a chat's response in the response cache, if it is known. `nth` distinguishes chats of the same identity and model. */
export type ResponseKeyOf = (nth?: string) => string | undefined;

/**
 * The key depends on the provider's endpoint URL, so this generator yields a request that reads the URL from a node. Without Redis or the
 * URL, no key is known.
 */
export function* responseKeys(ctx: CheckContext, { identity, model }: CountedChat): Judging<ResponseKeyOf> {
  const [node] = probedNodes(ctx.cluster);
  const { redis } = ctx.cluster;
  if (redis === undefined || node === undefined) return () => undefined;
  const lookup = yield* attempt(cacheKeyEndpoint(ctx, node.id, { identity, model }));
  const hasLookupFailed = lookup.kind === 'ended';
  if (hasLookupFailed) return () => undefined;
  const endpointUrl = lookup.value.value;
  const chat = { to: { kind: 'balancer' }, identity, model } as const;
  return (nth) => responseKey(ctx, redis, nth === undefined ? chat : { ...chat, nth }, endpointUrl);
}
