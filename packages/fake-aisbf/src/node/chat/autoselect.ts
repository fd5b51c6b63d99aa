import type { AutoselectConfig } from '../config.js';
import { HttpError } from '../http-error.js';
import { isList, jsonProperty, stringOrEmpty } from '../json.js';
import type { FakeNode } from '../node.js';
import { readCached, writeCached } from './cached.js';
import type { Caller, ChatRequest, ChatResult } from './chat-types.js';
import { enterRoute, isRouteFailure } from './delegation.js';
import { directStream } from './direct.js';
import { rotationChat } from './rotation.js';
import { type AutoselectOwner, contextOf, rememberConversation, selectRotation } from './selection.js';
import { recordResponseUsage } from './usage.js';

/** Only the cache key of a chat with one named provider contains an endpoint. */
const NO_ENDPOINT = '';

export interface AutoselectChat {
  readonly node: FakeNode;
  readonly autoselectId: string;
  readonly autoselect: AutoselectConfig;
  readonly owner: AutoselectOwner;
  readonly request: ChatRequest;
  readonly caller: Caller;
}

function contentOf(result: ChatResult): string {
  if (result.kind !== 'dict' && result.kind !== 'object') return '';
  const choices = result.body['choices'];
  const firstChoice = isList(choices) ? choices[0] : undefined;
  const message = jsonProperty(firstChoice, 'message');
  return stringOrEmpty(jsonProperty(message, 'content'));
}

const hasSucceeded = (result: ChatResult): boolean => !isRouteFailure(result) && (result.kind === 'stream' || contentOf(result) !== '');

/** The status is sent before the provider is called, so no other choice is tried if the provider fails. */
function streamFromProvider({ node, request, caller }: AutoselectChat, choice: string): Promise<ChatResult> {
  const [providerId = '', ...modelParts] = choice.split('/');
  const config = node.config.providers.get(providerId);
  if (config === undefined) throw new HttpError(400, `${modelParts.length > 0 ? 'Provider' : 'Model'} ${providerId} not found`);
  const model = modelParts.length > 0 ? modelParts.join('/') : config.models?.[0]?.name;
  if (model === undefined) throw new HttpError(400, `Provider ${providerId} has no models configured`);
  // The release looks for the key in an HTTP request that it has not passed on.
  if (config.api_key_required) throw new Error("'NoneType' object has no attribute 'headers'");
  return directStream({ node, providerId, ownerId: null, cachedConfig: config, request: { ...request, model }, caller });
}

/** As on real AISBF, only a stream can use a choice that is not a rotation. */
function chatWithChoice(chat: AutoselectChat, choice: string): Promise<ChatResult> {
  const { node, owner, request, caller } = chat;
  const rotation = owner.rotations.get(choice);
  if (rotation !== undefined) return rotationChat({ node, rotationId: choice, rotation, owner, request, caller });
  if (request.stream) return streamFromProvider(chat, choice);
  throw new HttpError(400, `Rotation ${choice} not found`);
}

interface Outcome {
  readonly result: ChatResult;
  readonly choice: string;
}

/**
 * Selects a rotation and sends it the chat. After a failure, it selects among the remaining rotations.
 * @throws the error of the last rotation
 */
async function tryChoices(chat: AutoselectChat): Promise<Outcome> {
  const idsByPriority = chat.autoselect.available_models.toSorted((a, b) => a.priority - b.priority).map((model) => model.model_id);
  const failed: string[] = [];
  const context = contextOf(chat.node, chat.request);
  for (;;) {
    const remaining = idsByPriority.filter((id) => !failed.includes(id));
    const selected = await selectRotation(chat.node, chat.owner, chat.autoselect, chat.request, failed, context);
    if (failed.length === 0) rememberConversation(chat.node, chat.request, selected);
    const choice = selected !== undefined && remaining.includes(selected) ? selected : remaining[0];
    if (choice === undefined) throw new HttpError(502, 'All autoselect models failed');
    const isLast = remaining.length === 1;
    try {
      const result = await chatWithChoice(chat, choice);
      if (hasSucceeded(result) || isLast) return { result, choice };
    } catch (error) {
      if (isLast) throw error;
    }
    failed.push(choice);
  }
}

/** The autoselect and the chosen rotation write the same cache entry, because both use the autoselect's id as the model. */
export async function autoselectChat(chat: AutoselectChat): Promise<ChatResult> {
  const { node, request, caller } = chat;
  const startedAt = performance.now();
  const cached = await readCached(node, request, NO_ENDPOINT);
  if (cached) return { kind: 'dict', body: cached };
  const { result, choice } = await tryChoices({ ...chat, request: enterRoute(request, { kind: 'autoselect', id: chat.autoselectId }) });
  if (result.kind !== 'dict' && result.kind !== 'object') return result;
  await writeCached(node, request, NO_ENDPOINT, result.body);
  if (result.kind === 'dict') {
    const execution = { caller, providerId: 'autoselect', model: choice, messages: request.messages, startedAt };
    await recordResponseUsage(node, { ...execution, autoselectId: chat.autoselectId, kind: 'selector' }, result);
  }
  return result;
}
