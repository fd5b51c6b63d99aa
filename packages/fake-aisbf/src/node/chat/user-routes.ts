import type { Session } from '../auth.js';
import { HttpError } from '../http-error.js';
import { splitModel } from '../node.js';
import { autoselectChat } from './autoselect.js';
import { readCached } from './cached.js';
import type { ChatResult } from './chat-types.js';
import { directChat, directStream } from './direct.js';
import { globalAutoselectChat, globalProviderChat, globalRotationChat, keysAsPythonList, type RouteCall } from './global-routes.js';
import { rotationChat } from './rotation.js';

/** Only the cache key of a chat with one named provider contains an endpoint. */
const NO_ENDPOINT = '';

const BAD_FORMAT_MESSAGE =
  "Model must be in format 'provider/model', 'rotation/name', 'autoselect/name', 'user-provider/model', 'user-rotation/name', or 'user-autoselect/name'";
const ADMINS_ONLY_MESSAGE =
  "Model must be in format 'provider/model', 'rotation/name', or 'autoselect/name'. Global configurations are only available to admin users.";

async function userProviderChat(call: RouteCall, id: string): Promise<ChatResult> {
  const { node, request, caller } = call;
  const ownerId = caller.userId;
  const providers = ownerId === null ? new Map() : await node.users.providers(ownerId);
  if (!providers.has(id)) throw new HttpError(400, `User provider '${id}' not found. Available: ${keysAsPythonList(providers)}`);
  // The client cannot name a model, so the release sends the provider's id as the model.
  const chat = { node, providerId: id, ownerId, cachedConfig: providers.get(id), request: { ...request, model: id }, caller };
  return request.stream ? directStream(chat) : directChat(chat);
}

/** With authentication disabled there is no user, and the global rotations are used. */
async function userRotationChat(call: RouteCall, id: string): Promise<ChatResult> {
  const { node, caller } = call;
  const userId = caller.userId;
  const rotations = userId === null ? node.config.rotations : await node.users.rotations(userId);
  const rotation = rotations.get(id);
  if (rotation === undefined) throw new HttpError(400, `User rotation '${id}' not found. Available: ${keysAsPythonList(rotations)}`);
  if (userId === null) return globalRotationChat(call, id);
  const request = { ...call.request, model: id };
  if (node.quirks.has('user-rotation-fails')) {
    // Real AISBF reads the cache before it hits this bug. So a cached response is still returned, even one of another user.
    const cached = await readCached(node, request, NO_ENDPOINT);
    if (cached) return { kind: 'dict', body: cached };
    throw new Error("'dict' object has no attribute 'providers'");
  }
  return rotationChat({
    node,
    rotationId: id,
    rotation,
    owner: { ownerId: userId, providers: await node.users.providers(userId) },
    request,
    caller,
  });
}

async function userAutoselectChat({ node, request, caller }: RouteCall, id: string): Promise<ChatResult> {
  const userId = caller.userId;
  if (userId !== null && node.quirks.has('user-autoselect-fails')) throw new Error("'list' object has no attribute 'keys'");
  const autoselects = userId === null ? new Map() : await node.users.autoselects(userId);
  const autoselect = autoselects.get(id);
  if (autoselect === undefined || userId === null) {
    throw new HttpError(400, `User autoselect '${id}' not found. Available: ${keysAsPythonList(autoselects)}`);
  }
  const owner = { ownerId: userId, providers: await node.users.providers(userId), rotations: await node.users.rotations(userId) };
  return autoselectChat({ node, autoselectId: id, autoselect, owner, request: { ...request, model: id }, caller });
}

/** A model such as `seller/provider/model` is another user's offer on AISBF's marketplace. The fake has no offers, so it rejects the model. */
function rejectMarketplaceModel(model: string, username: string): void {
  const segments = model.split('/');
  if (segments.length >= 3 && segments[0] !== username) throw new HttpError(404, `User '${segments[0]}' not found`);
}

/** `POST /api/u/{username}/chat/completions`. */
export async function userChat(call: RouteCall, session: Session, username: string): Promise<ChatResult> {
  const { node } = call;
  const model = call.request.model ?? '';
  rejectMarketplaceModel(model, username);
  const parts = splitModel(node, model);
  if (parts === undefined) throw new HttpError(400, BAD_FORMAT_MESSAGE);
  const [prefix, name] = parts;
  if (prefix === 'user-autoselect') return userAutoselectChat(call, name);
  if (prefix === 'user-rotation') return userRotationChat(call, name);
  if (prefix === 'user-provider') return userProviderChat(call, name);
  if (!session.isAdmin) throw new HttpError(400, ADMINS_ONLY_MESSAGE);
  if (prefix === 'autoselect') return globalAutoselectChat(call, name);
  if (prefix === 'rotation') return globalRotationChat(call, name);
  if (!node.config.providers.has(prefix)) throw new HttpError(400, ADMINS_ONLY_MESSAGE);
  return globalProviderChat(call, prefix, name);
}
