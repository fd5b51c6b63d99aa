import type { ModelRef } from './contract.js';
import { routedPath } from './inference-paths.js';
import { modelName, parseModel } from './model-grammar.js';
import type { QuirkId } from './quirks.js';

const BROKEN_ENDPOINTS: readonly { readonly pattern: RegExp; readonly quirk: QuirkId }[] = [
  { pattern: /\/(embeddings|audio\/speech|images\/generations)$/, quirk: 'embeddings-fail' },
  { pattern: /(?<!\/chat)\/completions$/, quirk: 'completions-fail' },
  { pattern: /\/audio\/transcriptions$/, quirk: 'transcriptions-fail' },
];

/** `/api/PROVIDER` is a chat path too. */
const PROVIDER_CHAT_PATH = /^\/api\/(?!embeddings$|completions$)[^/]+$/;
/** Captures NAME in `/api/NAME` and `/api/NAME/chat/completions`. */
const NAME_IN_PATH = /^\/api\/(?!v1\/|u\/)([^/]+)(?:\/chat\/completions)?$/;

const isUserPath = (routed: string): boolean => routed.startsWith('/api/u/');

/** Returns the quirk that breaks this path, or undefined. In a release with that quirk, every POST to the path returns 500 (docs/internals/aisbf 1.8). */
export function quirkThatBreaks(path: string): QuirkId | undefined {
  const routed = routedPath(path);
  return isUserPath(routed) ? undefined : BROKEN_ENDPOINTS.find(({ pattern }) => pattern.test(routed))?.quirk;
}

/**
 * Returns how a node serves an inference path:
 * - `chat`: a chat. The node counts its failures, and suspends a provider that fails too often.
 * - `handled`: another request that the node processes itself. Its failures count in the same way.
 * - `proxied`: the node passes the request on unchanged, and counts nothing.
 */
export function inferenceKindAt(path: string): 'chat' | 'handled' | 'proxied' {
  const routed = routedPath(path);
  if (routed.endsWith('/chat/completions') || PROVIDER_CHAT_PATH.test(routed)) return 'chat';
  return routed.startsWith('/mcp') || quirkThatBreaks(routed) !== undefined ? 'handled' : 'proxied';
}

/**
 * Resolves the `model` field of a chat by the chat's path (docs/internals/aisbf 1.5). Under `/api/rotations`, the field is the id of a
 * rotation. Under `/api/alpha`, the field is a model of the provider `alpha`. Returns undefined if the path names no route or provider.
 */
export function modelInPath(path: string, model: string): ModelRef | undefined {
  const [, name] = NAME_IN_PATH.exec(routedPath(path)) ?? [];
  if (name === undefined || inferenceKindAt(path) !== 'chat') return undefined;
  if (name === 'rotations') return { kind: 'rotation', id: model };
  if (name === 'autoselect' || name === 'autoselections') return { kind: 'autoselect', id: model };
  const withoutProviderPrefix = model.slice(model.indexOf('/') + 1);
  return { kind: 'provider', id: name, model: withoutProviderPrefix };
}

/**
 * Returns the route that the path and the model of a chat mean together, and the spelling of the model that nodes accept on that path.
 * Returns undefined if only the model names the route.
 */
export function routeInPath(path: string, model: string): { readonly route: string; readonly accepted: string } | undefined {
  const inPath = modelInPath(path, model);
  if (inPath === undefined || model === '') return undefined;
  const inModel = parseModel(model);
  if (inPath.kind !== 'provider') {
    const route = inModel?.kind === inPath.kind ? inModel : inPath;
    return { route: modelName(route), accepted: route.id };
  }
  // `/api/v2`, or a name before a rotation, is rather a balancer's path than a provider's.
  if (/^v\d+$/i.test(inPath.id) || (inModel !== undefined && inModel.kind !== 'provider')) return undefined;
  return { route: modelName(inPath), accepted: inModel === undefined ? modelName(inPath) : model };
}
