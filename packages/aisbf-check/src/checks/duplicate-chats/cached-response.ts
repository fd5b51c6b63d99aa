import type { CheckContext } from '../core/check.js';
import { attempt, type Judging } from '../core/judging.js';
import { probedNodes } from '../core/nodes.js';
import { cacheKeyEndpoint, responseKey } from '../scenarios/cache-endpoint.js';
import type { CountedChat } from '../scenarios/usage-rows.js';

/** Returns the key of a chat's response in the response cache, if it is known. `nth` distinguishes chats of the same identity and model. */
export type ResponseKeyOf = (nth?: string) => string | undefined;

/** Returns a function for the cache keys of chats through the balancer. They are known only if Redis is declared and a node lists the provider's endpoint. */
export function* responseKeys(ctx: CheckContext, { identity, model }: CountedChat): Judging<ResponseKeyOf> {
  const [node] = probedNodes(ctx.cluster);
  const { redis } = ctx.cluster;
  if (redis === undefined || node === undefined) return () => undefined;
  const endpoint = yield* attempt(cacheKeyEndpoint(ctx, node.id, { identity, model }));
  if (endpoint.kind === 'ended') return () => undefined;
  const chat = { to: { kind: 'balancer' }, identity, model } as const;
  return (nth) => responseKey(ctx, redis, nth === undefined ? chat : { ...chat, nth }, endpoint.value.value);
}
