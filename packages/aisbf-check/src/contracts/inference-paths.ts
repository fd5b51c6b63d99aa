import { posix } from 'node:path';

/** The path as a node routes it: without the query, percent-decoded, and without dot segments or extra slashes. */
export function routedPath(path: string): string {
  const decoded = path
    .replace(/[?#].*/s, '')
    .replace(/%([0-7][0-9a-f])/gi, (_escape, code: string) => String.fromCharCode(Number.parseInt(code, 16)));
  return posix.resolve('/', decoded.replaceAll('\\', '/'));
}

/** Nearly every POST below these prefixes is passed on to a provider (docs/internals/aisbf 1.8). */
const INFERENCE_PREFIX = /^\/(api\/v1|v1|api\/u\/[^/]+|api\/audio|api\/images|dashboard\/api\/studio)\//i;
/** These two kinds of path are below the same prefixes, but they only store configuration. */
const BINDING_OR_PIPELINE_CONFIG = /\/(function-bindings\/[^/]+|pipelines\/custom(\/[^/]+)?)$/i;
const USER_CONFIG = /^\/api\/u\/[^/]+\/(providers|rotations|autoselects)(\/|$)/i;
const INFERENCE_SUFFIX = /\/(completions|embeddings)$/i;
/** `POST /api/PROVIDER` is a chat. `/api/subscriptions` looks the same, but names no provider. */
const PROVIDER_PATH = /^\/api\/(?!subscriptions$)[^/]+$/i;

/** Whether a POST to this path reaches a provider. The path may contain placeholders such as `{{id}}`, which count as ordinary segments. */
export function isInferencePath(path: string): boolean {
  const routed = routedPath(path);
  if (INFERENCE_SUFFIX.test(routed) || PROVIDER_PATH.test(routed)) return true;
  return INFERENCE_PREFIX.test(routed) && !BINDING_OR_PIPELINE_CONFIG.test(routed) && !USER_CONFIG.test(routed);
}

/** Whether a request reaches a provider. The Model Context Protocol (MCP) has one path for all tools, so there the body decides. */
export function isInferenceRequest(method: string, path: string, body = ''): boolean {
  if (method !== 'POST') return false;
  if (isInferencePath(path)) return true;
  const isMcpPath = /^\/mcp(\/|$)/i.test(routedPath(path));
  const callsChatTool = (): boolean => /"name"\s*:\s*"(user_)?chat_completion"/.test(body);
  return isMcpPath && callsChatTool();
}
