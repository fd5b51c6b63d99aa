import { HttpError } from '../http-error.js';
import { type FakeNode, splitModel } from '../node.js';
import { pythonRepr } from '../python.js';
import { autoselectChat } from './autoselect.js';
import type { Caller, ChatRequest, ChatResult } from './chat-types.js';
import { directChat, directStream } from './direct.js';
import { rotationChat } from './rotation.js';
import type { AutoselectOwner } from './selection.js';

export interface RouteCall {
  readonly node: FakeNode;
  readonly request: ChatRequest;
  readonly caller: Caller;
}

function globalOwner(node: FakeNode, caller: Caller): AutoselectOwner {
  const { providers, rotations, autoselects } = node.config;
  const owner: AutoselectOwner = {
    ownerId: null,
    providers,
    rotations,
    async chatWithRoute({ kind, id }, request) {
      const [rotation, autoselect] = [rotations.get(id), autoselects.get(id)];
      if (kind === 'rotation' && rotation) return rotationChat({ node, rotationId: id, rotation, owner, request, caller });
      if (kind === 'autoselect' && autoselect) return autoselectChat({ node, autoselectId: id, autoselect, owner, request, caller });
      throw new HttpError(400, `${kind === 'rotation' ? 'Rotation' : 'Autoselect'} ${id} not found`);
    },
  };
  return owner;
}

export const keysAsPythonList = (map: ReadonlyMap<string, unknown>): string => pythonRepr([...map.keys()]);

/** Handles a chat for the global rotation `id`, which has no `rotation/` prefix. */
export function globalRotationChat({ node, request, caller }: RouteCall, id: string): Promise<ChatResult> {
  const rotation = node.config.rotations.get(id);
  if (rotation === undefined) throw new HttpError(400, `Rotation '${id}' not found. Available: ${keysAsPythonList(node.config.rotations)}`);
  return rotationChat({ node, rotationId: id, rotation, owner: globalOwner(node, caller), request: { ...request, model: id }, caller });
}

export function globalAutoselectChat({ node, request, caller }: RouteCall, id: string): Promise<ChatResult> {
  const autoselect = node.config.autoselects.get(id);
  if (autoselect === undefined)
    throw new HttpError(400, `Autoselect '${id}' not found. Available: ${keysAsPythonList(node.config.autoselects)}`);
  return autoselectChat({
    node,
    autoselectId: id,
    autoselect,
    owner: globalOwner(node, caller),
    request: { ...request, model: id },
    caller,
  });
}

export function globalProviderChat({ node, request, caller }: RouteCall, providerId: string, model: string): Promise<ChatResult> {
  const cachedConfig = node.config.providers.get(providerId);
  const chat = { node, providerId, ownerId: null, cachedConfig, request: { ...request, model }, caller };
  return request.stream ? directStream(chat) : directChat(chat);
}

const BAD_FORMAT_MESSAGE = "Model must be in format 'provider/model', 'rotation/name', or 'autoselect/name'";

/** `POST /api/v1/chat/completions`. */
export function globalChat(call: RouteCall): Promise<ChatResult> {
  const parts = splitModel(call.node, call.request.model ?? '');
  if (parts === undefined) throw new HttpError(400, BAD_FORMAT_MESSAGE);
  const [prefix, name] = parts;
  if (prefix === 'autoselect' || prefix === 'autoselections') return globalAutoselectChat(call, name);
  if (prefix === 'rotation' || prefix === 'rotations') return globalRotationChat(call, name);
  if (!call.node.config.providers.has(prefix)) throw new HttpError(404, `Provider '${prefix}' not found`);
  return globalProviderChat(call, prefix, name);
}

/** `POST /api/{provider}/chat/completions`: the part of the model before its first slash is ignored. */
export function providerPathChat(call: RouteCall, providerId: string): Promise<ChatResult> {
  const parts = splitModel(call.node, call.request.model ?? '');
  if (parts === undefined) throw new HttpError(400, BAD_FORMAT_MESSAGE);
  if (!call.node.config.providers.has(providerId)) throw new HttpError(400, `Provider ${providerId} not found`);
  const [, modelName] = parts;
  return globalProviderChat(call, providerId, modelName);
}

/** `POST /api/rotations/chat/completions`: the model is a bare id. */
export function rotationPathChat(call: RouteCall): Promise<ChatResult> {
  const id = call.request.model ?? '';
  if (!call.node.config.rotations.has(id)) throw new HttpError(404, `Rotation '${id}' not found`);
  return globalRotationChat(call, id);
}

/** `POST /api/autoselect/chat/completions`: the model is a bare id. */
export function autoselectPathChat(call: RouteCall): Promise<ChatResult> {
  const id = call.request.model ?? '';
  const { autoselects } = call.node.config;
  if (!autoselects.has(id)) throw new HttpError(400, `Model '${id}' not found. Available autoselect: ${keysAsPythonList(autoselects)}`);
  return globalAutoselectChat(call, id);
}
