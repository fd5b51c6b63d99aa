import type { Identity } from '../../../cluster-file/cluster.js';
import { reportedUsage } from '../../../contracts/completion-details.js';
import { httpResponseOf } from '../../../contracts/http-response.js';
import type { Chat } from '../../../engine/chat/identity-chat.js';
import { sendChat } from '../../../engine/chat/send-chat.js';
import type { CheckContext } from '../../../engine/check.js';
import { callableRoutes, callerOf } from '../../../engine/declared-routes.js';
import { type Judging, observe } from '../../../engine/judging.js';
import { toNode } from '../../../engine/probes/http.js';
import { listedProviderModels, type ProviderModel } from './listed-models.js';
import type { CountedChat } from './usage-rows.js';

// A rotation or autoselect is a route that passes each chat on to one of several models, its members.

/** AISBF lets a user call global providers directly only if the user has the role `admin`. */
const isAdminUser = ({ kind, role }: Identity): boolean => kind === 'user' && role === 'admin';

/** Returns a chat on the first declared rotation or autoselect that is global (no user's own) and has an admin user among its callers. */
export function adminChatOnIndirectRoute(ctx: CheckContext): Chat | undefined {
  for (const route of callableRoutes(ctx)) {
    const model = ctx.contract.parseModel(route.model);
    if (model?.kind !== 'rotation' && model?.kind !== 'autoselect') continue;
    const callers = route.identities.flatMap((id) => callerOf(ctx.cluster, route, id) ?? []);
    const identity = callers.find(isAdminUser);
    if (identity !== undefined) return { identity, model };
  }
  return undefined;
}

/**
 * Sends a chat on a declared rotation or autoselect, and returns an unsent direct chat with the member that served it. A direct chat
 * always writes a usage row to MySQL, while a rotation writes one only for some types of provider.
 * Returns undefined if there is no such route, or the member cannot be identified. Ends the test case if the route's chat cannot be sent.
 *
 * @example The route's response names the model `chat-model`, and the node lists both `alpha/chat-model` and `beta/chat-model`. If the
 * route is known to reach only `beta`, the chat goes to `beta/chat-model`. If its providers are unknown, there is no chat.
 */
export function* chatWithMember(ctx: CheckContext, node: string): Judging<CountedChat | undefined> {
  const routeChat = adminChatOnIndirectRoute(ctx);
  if (routeChat === undefined) return undefined;
  const request = yield* sendChat(ctx, toNode(node), routeChat);
  const response = httpResponseOf(yield* observe(request));
  const reportedName = response && reportedUsage(response).model;
  const nodeModels = yield* listedProviderModels(ctx, node);
  const candidates = nodeModels.filter((model) => hasName(model, reportedName));
  const routeProviders = request.chat?.providers;
  const member = chooseMember(candidates, routeProviders);
  return member && { identity: routeChat.identity, model: member };
}

/** A response may name its model with or without the provider: `beta/chat-model` or `chat-model`. */
const hasName = ({ id: provider, model }: ProviderModel, name: string | undefined): boolean =>
  name === model || name === `${provider}/${model}`;

/** Returns the first model that belongs to a provider of the route. If those providers are unknown, only a single candidate is certain. */
function chooseMember(candidates: readonly ProviderModel[], routeProviders: readonly string[] | undefined): ProviderModel | undefined {
  if (routeProviders !== undefined) return candidates.find(({ id: provider }) => routeProviders.includes(provider));
  return candidates.length === 1 ? candidates[0] : undefined;
}
