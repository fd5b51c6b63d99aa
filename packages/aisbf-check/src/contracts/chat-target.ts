import type { Identity } from '../cluster-file/cluster.js';
import type { ChatTarget, ModelRef } from './contract.js';
import { modelName } from './model-grammar.js';

/** The chat paths for a global token and for a user's token. Measured on 0.99.87; docs/internals/aisbf 1.5. */
const GLOBAL_CHAT = '/api/v1/chat/completions';
const userChat = (username: string): string => `/api/u/${encodeURIComponent(username)}/chat/completions`;

export const chatPath = (username?: string): string => (username === undefined ? GLOBAL_CHAT : userChat(username));

/** Measured on 0.99.87; docs/internals/aisbf 1.3. */
export const mcpPath = (username: string): string => `/mcp/u/${encodeURIComponent(username)}/tools`;

const isUserDefined = (model: ModelRef): boolean => model.kind.startsWith('user-');

/**
 * Returns the path and model name with which `identity` chats with `model`, or undefined if it cannot. Global tokens use /api/v1 and cannot
 * reach user-defined models. Users use their own path, where only administrators reach global models.
 * @param separator goes between the kind and the id of a model; a provider and its model are always separated by a slash
 */
export function chatTarget(model: ModelRef, identity: Identity, separator: '/' | ':'): ChatTarget | undefined {
  const name = modelName(model, separator);
  if (identity.kind === 'global') return isUserDefined(model) ? undefined : { path: GLOBAL_CHAT, model: name };
  if (identity.username === undefined) return undefined;
  if (!isUserDefined(model) && identity.role !== 'admin') return undefined;
  return { path: userChat(identity.username), model: name };
}

const USER_DEFINED_KINDS = { rotation: 'user-rotation', autoselect: 'user-autoselect' } as const;

function asUserDefined(model: ModelRef): ModelRef | undefined {
  return model.kind === 'rotation' || model.kind === 'autoselect' ? { kind: USER_DEFINED_KINDS[model.kind], id: model.id } : undefined;
}

/**
 * Returns every chat target through which `identity` may reach `model`, the most likely first. For a user, `rotation/quick` may mean the
 * global rotation or the user's own. Only the node's database knows which of the two the user can reach, so both are returned.
 * @param isBroken whether the AISBF release returns 500 for this kind of model; such a model is left out of the two candidates
 */
export function candidateChatTargets(
  model: ModelRef,
  identity: Identity,
  separator: '/' | ':',
  isBroken: (model: ModelRef) => boolean,
): readonly ChatTarget[] {
  if (identity.kind === 'global' || identity.username === undefined || isUserDefined(model)) {
    const target = chatTarget(model, identity, separator);
    return target === undefined ? [] : [target];
  }
  const userDefined = asUserDefined(model);
  const candidates = identity.role === 'user' ? [userDefined, model] : [model, userDefined];
  // The declared role may be wrong, so the targets are built as if the user could reach global models.
  const administrator: Identity = { ...identity, role: 'admin' };
  return candidates
    .filter((candidate) => candidate !== undefined)
    .filter((candidate) => !isBroken(candidate))
    .map((candidate) => chatTarget(candidate, administrator, separator))
    .filter((target) => target !== undefined);
}

/**
 * Returns a path that tests a user's access without side effects, and the status (`accepted`) that an authorised user gets. No listing is
 * named `none`, so the node returns 400 `Invalid config type`, and neither reads nor caches the user's configuration. The path ends in
 * /models, because on other paths the node checks the user's account tier, and that code is broken.
 * Measured on 0.99.87; docs/internals/aisbf 1.4, 12.B 2.
 */
export const userAccessProbe = (username: string): { readonly path: string; readonly accepted: number } => ({
  path: `/api/u/${encodeURIComponent(username)}/none/models`,
  accepted: 400,
});
