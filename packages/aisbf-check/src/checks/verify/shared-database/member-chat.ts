import { reportedUsage } from '../../../contracts/completion-details.js';
import { httpResponseOf } from '../../../contracts/http-response.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import { sendChat } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { callableRoutes, callerOf } from '../../../engine/declared-routes.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { toNode } from '../../../engine/probes/http.js';
import { listedProviderModels } from './listed-models.js';
import type { CountedChat } from './usage-rows.js';

/** Returns the chat of a user on a global rotation or autoselect. Such a user may also call the providers directly. */
export function userChatOnGlobalRoute(ctx: CheckContext): Chat | undefined {
  return callableRoutes(ctx).flatMap((route) => {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'rotation' && model?.kind !== 'autoselect') return [];
    const callers = route.identities.flatMap((id) => callerOf(ctx.cluster, route, id) ?? []);
    return callers.filter(({ kind, role }) => kind === 'user' && role === 'admin').map((identity) => ({ identity, model }));
  })[0];
}

/**
 * Returns a direct chat with the model that answers a declared route, because a rotation writes usage rows only for some types of provider.
 * Returns undefined if that model's provider is unknown. Ends the test case if the route's chat cannot be sent.
 */
export function* chatWithMember(ctx: CheckContext, node: string): Judging<CountedChat | undefined> {
  const chat = userChatOnGlobalRoute(ctx);
  if (chat === undefined) return undefined;
  const request = yield* sendChat(ctx, toNode(node), chat);
  const http = httpResponseOf(yield* observe(request));
  const answering = http && reportedUsage(http).model;
  const members = request.chat?.providers;
  const candidates = (yield* listedProviderModels(ctx, node)).filter(
    ({ id, model }) => (answering === model || answering === `${id}/${model}`) && members?.includes(id) !== false,
  );
  const [model] = candidates;
  return model === undefined || (members === undefined && candidates.length > 1) ? undefined : { identity: chat.identity, model };
}
