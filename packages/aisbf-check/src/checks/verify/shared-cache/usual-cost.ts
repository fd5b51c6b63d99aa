import { usualRouteChatCost } from '../../../engine/chat/chat-cases.js';
import type { Estimate } from '../../../engine/check.js';
import { chatsFor } from '../../../engine/cost-parts.js';
import { specRouteTo } from '../../../engine/declared-routes.js';
import { declaredRouteOf } from '../../../engine/probes/chat.js';
import { specsByPart } from '../specs/own-text.js';
import { specThatCalls } from '../specs/route-call.js';
import { cacheWritingChats, mayUseControlChats } from './cache-writing-chats.js';

/** The chat that writes an entry is counted under `route-matrix`, unless a spec stands for that route. */
export const sharedCacheCost: Estimate = (test, ctx) => {
  if (test.part === 'read') return [chatsFor('each node reads the cached response of another; no provider is called', 1)];
  if (specsByPart(ctx).has(test.part ?? ''))
    return [{ ...chatsFor("each spec's own text, if the response cache holds it; no provider is called", 1), chatsOfProvider: 0 }];
  const [writer] = mayUseControlChats(ctx) ? [] : cacheWritingChats(ctx);
  const route = writer && (declaredRouteOf(ctx, writer) ?? specRouteTo(ctx, writer.model));
  const call = writer && route && { ...test, identity: writer.identity.id, route: route.id };
  if (call === undefined || !(route?.isFromSpecs || specThatCalls(ctx, call))) return [];
  return [{ ...usualRouteChatCost(call), purpose: 'each node writes to the response cache' }];
};
