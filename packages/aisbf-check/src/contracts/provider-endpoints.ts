import type { ModelRef } from './contract.js';
import { routedPath } from './inference-paths.js';
import type { QuirkId } from './quirks.js';

const BROKEN_ENDPOINTS: readonly (readonly [path: RegExp, quirk: QuirkId])[] = [
  [/\/(embeddings|audio\/speech|images\/generations)$/, 'embeddings-fail'],
  [/(?<!\/chat)\/completions$/, 'completions-fail'],
  [/\/audio\/transcriptions$/, 'transcriptions-fail'],
];

const isUserPath = (routed: string): boolean => routed.startsWith('/api/u/');

/** Returns the quirk of the releases on which a POST to this path always returns 500 (docs/internals/aisbf 1.8). */
export function quirkThatBreaks(path: string): QuirkId | undefined {
  const routed = routedPath(path);
  return isUserPath(routed) ? undefined : BROKEN_ENDPOINTS.find(([paths]) => paths.test(routed))?.[1];
}

/**
 * How a node serves an inference path. It counts the failures of a `chat` and of a `handled` request towards the cooldown of the provider.
 * It passes a `proxied` request on as it is, and counts nothing.
 */
export function inferenceKindAt(path: string): 'chat' | 'handled' | 'proxied' {
  const routed = routedPath(path);
  if (routed.endsWith('/chat/completions') || /^\/api\/(?!embeddings$|completions$)[^/]+$/.test(routed)) return 'chat';
  return routed.startsWith('/mcp') || quirkThatBreaks(routed) !== undefined ? 'handled' : 'proxied';
}

/** Returns the route of a chat whose path says what kind of name `model` is, or which provider is meant (docs/internals/aisbf 1.5). */
export function modelInPath(path: string, model: string): ModelRef | undefined {
  const [, name] = /^\/api\/(?!v1\/|u\/)([^/]+)(?:\/chat\/completions)?$/.exec(routedPath(path)) ?? [];
  if (name === undefined || inferenceKindAt(path) !== 'chat') return undefined;
  if (name === 'rotations') return { kind: 'rotation', id: model };
  if (name === 'autoselect' || name === 'autoselections') return { kind: 'autoselect', id: model };
  return { kind: 'provider', id: name, model: model.slice(model.indexOf('/') + 1) };
}
