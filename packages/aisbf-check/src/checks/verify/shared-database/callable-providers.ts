import type { Identity } from '../../../cluster-file/cluster.js';
import { providerHealth } from '../../../contracts/provider-health.js';
import { sendAndClassifyChat } from '../../../engine/chat/chat-endpoints.js';
import type { CheckContext, Cost } from '../../../engine/check.js';
import { acceptedGlobal } from '../../../engine/endpoint.js';
import { attempt, end, type Judging, together } from '../../../engine/judging.js';
import { globalIdentities, isEffectAllowed, probedNodes } from '../../../engine/nodes.js';
import { chatRequest } from '../../../engine/probes/chat.js';
import { asIdentity, getRequest, toNode } from '../../../engine/probes/http.js';
import { answered } from '../../../engine/responses.js';
import { notApplicable } from '../../../engine/results.js';
import { listedProviderModels } from './listed-models.js';
import { adminChatOnIndirectRoute } from './member-chat.js';

/** Without a global token, each tested provider costs a chat on each node. */
const MAX_PROVIDERS_TO_CHAT_WITH = 3;

const NOT_SHOWN = notApplicable('inconclusive', 'the node did not show which providers it calls');

export interface NodeProviders {
  readonly node: string;
  /** The providers that the node is known to call. */
  readonly callable: readonly string[];
  readonly evidence: readonly string[];
}

/**
 * Finds out which providers each node would call. A global token, which belongs to no user, can read that from the node's page of provider
 * health. Without one, a user sends chats to the providers that MySQL lists as disabled. A node that shows neither is omitted.
 *
 * @example `beta` is disabled, and there is no global token. A chat with `beta/chat-model` completes on `aisbf-3`, and the other nodes
 * refuse it. `callable` is `['beta']` for `aisbf-3`, and empty for the others.
 */
export function* readCallableProviders(ctx: CheckContext, disabled: readonly string[]): Judging<readonly NodeProviders[]> {
  const readNode = (node: string) => (hasGlobalToken(ctx) ? readHealthPage(ctx, node) : tryChats(ctx, node, disabled));
  // `attempt` catches the `end(...)` with which the two functions give up on a node.
  const attempts = yield* together(probedNodes(ctx.cluster).map(({ id }) => attempt(readNode(id))));
  return attempts.flatMap((read) => (read.kind === 'value' ? [read.value] : []));
}

export function callableProvidersCost(ctx: CheckContext): Cost {
  const nodes = probedNodes(ctx.cluster).length;
  const completions = userForChats(ctx) === undefined ? 0 : nodes * MAX_PROVIDERS_TO_CHAT_WITH;
  // Each global token may be tried on a node before one page is read from it.
  const readsPerNode = globalIdentities(ctx.cluster).length + 1;
  return { requests: nodes * readsPerNode + completions, completions };
}

const hasGlobalToken = (ctx: CheckContext): boolean => globalIdentities(ctx.cluster).length > 0;

/** Returns a user who may call providers directly, if chats are both needed and allowed. */
function userForChats(ctx: CheckContext): Identity | undefined {
  if (hasGlobalToken(ctx) || !isEffectAllowed(ctx, 'spends')) return undefined;
  return adminChatOnIndirectRoute(ctx)?.identity;
}

function* readHealthPage(ctx: CheckContext, node: string): Judging<NodeProviders> {
  const { value: globalIdentity } = yield* acceptedGlobal(ctx, node);
  const get = getRequest(ctx, { to: toNode(node), bearer: asIdentity(globalIdentity), path: providerHealth.path });
  // A node needs Redis for this page. The flag keeps the runner from retrying the request while Redis is down.
  const request = { ...get, needsCache: true } as const;
  const { view } = yield* answered(request);
  const health = providerHealth.read(view) ?? end(NOT_SHOWN);
  return { node, callable: health.available, evidence: [request.key] };
}

function* tryChats(ctx: CheckContext, node: string, disabled: readonly string[]): Judging<NodeProviders> {
  const identity = userForChats(ctx) ?? end(NOT_SHOWN);
  const nodeModels = yield* listedProviderModels(ctx, node);
  const oneModelEach = disabled.map((provider) => nodeModels.find(({ id: modelsProvider }) => modelsProvider === provider));
  const models = oneModelEach.filter((model) => model !== undefined).slice(0, MAX_PROVIDERS_TO_CHAT_WITH);
  const callable: string[] = [];
  const evidence: string[] = [];
  for (const model of models) {
    // The runner holds back a chat that could get one of its `providers` disabled. This provider should be disabled anyway, so none is named.
    // `nth` is only a label. It gives the chat a prompt of its own, so that it shares no response with the chat of another check.
    const request = chatRequest(ctx, { to: toNode(node), identity, model, providers: [], nth: 'disabled' }) ?? end(NOT_SHOWN);
    const { code } = (yield* sendAndClassifyChat(request)) ?? end(NOT_SHOWN);
    // An error of the provider, such as `upstream-failed`, shows a call as well as a completion does.
    const wasProviderCalled = code === 'completed' || code.startsWith('upstream-');
    if (!wasProviderCalled) continue;
    callable.push(model.id);
    evidence.push(request.key);
  }
  return { node, callable, evidence };
}
