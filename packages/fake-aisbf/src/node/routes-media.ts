import type { Hono } from 'hono';
import type { ProviderConfig } from './config.js';
import { admitDirectCall } from './direct-calls.js';
import { assertEncodable } from './encodable.js';
import { HttpError, messageOf } from './http-error.js';
import { isObject, type JsonObject, stringOrEmpty } from './json.js';
import { jsonBodyText } from './json-body.js';
import { endpointOf, type FakeNode, splitModel } from './node.js';
import type { NodeContext, NodeHonoEnv } from './node-context.js';
import { buildProvider } from './provider-handler.js';
import type { UpstreamCall } from './upstream-client.js';

// This file imitates AISBF's endpoints for embeddings, audio and images. Most of them fail in real releases, with Python errors.

/** The Python method that a real node calls for each endpoint. No provider class has these methods (see docs/internals/aisbf 1.8). */
const PYTHON_METHOD_BY_PATH: Readonly<Record<string, string>> = {
  '/embeddings': 'handle_embeddings',
  '/audio/speech': 'handle_text_to_speech',
  '/images/generations': 'handle_image_generation',
};

/** The Python class of each provider type, as error messages name it. */
const PYTHON_CLASS_BY_TYPE: Readonly<Record<string, string>> = {
  ollama: 'OllamaProviderHandler',
  kilo: 'KiloProviderHandler',
  kilocode: 'KiloProviderHandler',
  codex: 'CodexProviderHandler',
};
const TIMEOUT_MS = 300_000;

const tryParseJson = (text: string): unknown => {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
};

async function bodyOf(c: NodeContext): Promise<JsonObject> {
  const body = tryParseJson(await jsonBodyText(c));
  return isObject(body) ? body : {};
}

function requireProviderAndModel(node: FakeNode, body: JsonObject): readonly [provider: string, model: string] {
  const model = stringOrEmpty(body['model']);
  const parts = model.includes('/') ? splitModel(node, model) : undefined;
  if (parts === undefined) throw new HttpError(400, "Model must be in format 'provider/model'");
  // Real AISBF supports rotations and autoselects only for chats.
  const namesRoute = /^(rotations?|autoselect(ions)?)$/.test(parts[0]);
  if (namesRoute) throw new Error("'RotationHandler' object has no attribute '_select_provider_and_model'");
  return parts;
}

/** With the known bug `proxy-sends-token`, the provider gets its own key only from a caller who has sent no token. */
function authorizationFor(node: FakeNode, c: NodeContext, { api_key_required, api_key }: ProviderConfig): Record<string, string> {
  const callersToken = node.quirks.has('proxy-sends-token') ? c.req.header('authorization')?.replaceAll('Bearer ', '') : undefined;
  const key = callersToken || api_key;
  return api_key_required && key ? { authorization: `Bearer ${key}` } : {};
}

async function forward(node: FakeNode, call: Pick<UpstreamCall, 'provider' | 'url' | 'headers'> & { body: JsonObject }): Promise<Response> {
  try {
    assertEncodable(call.body);
    const response = await node.upstream.send({ ...call, method: 'POST', timeoutMs: TIMEOUT_MS });
    const content = tryParseJson(response.text);
    return Response.json(content === undefined ? { detail: response.text } : content, { status: response.status });
  } catch (cause) {
    throw new HttpError(502, messageOf(cause), { cause });
  }
}

/** With the known bug `embeddings-fail`, every request fails and counts as a failure of the provider. */
async function handleGlobalRequest(node: FakeNode, c: NodeContext, path: string, pythonMethod: string): Promise<Response> {
  const body = await bodyOf(c);
  const [id, model] = requireProviderAndModel(node, body);
  const config = node.config.providers.get(id);
  if (config === undefined) throw new HttpError(404, `Provider '${id}' not found`);
  const noUser = null;
  const provider = await buildProvider(node, id, noUser);
  admitDirectCall(node, provider);
  if (!node.quirks.has('embeddings-fail')) {
    // Without the bug, the request is forwarded. The configured endpoint may already end in `/v1`.
    const baseUrl = endpointOf(config).replace(/(\/v1)?\/*$/, '');
    return forward(node, {
      provider: id,
      url: `${baseUrl}/v1${path}`,
      headers: authorizationFor(node, c, config),
      body: { ...body, model },
    });
  }
  await provider.state.recordFailure();
  throw new HttpError(500, `'${PYTHON_CLASS_BY_TYPE[config.type] ?? 'ProviderHandler'}' object has no attribute '${pythonMethod}'`);
}

/** On a user's path, the request is simply forwarded, even to a global provider. */
async function handleUserRequest(node: FakeNode, c: NodeContext, path: string): Promise<Response> {
  const { userId } = c.var.session;
  if (userId === null) throw new HttpError(401, 'Authentication required.');
  const body = await bodyOf(c);
  const [id, model] = requireProviderAndModel(node, body);
  const provider = (await node.users.providers(userId)).get(id) ?? node.config.providers.get(id);
  if (provider === undefined) throw new HttpError(404, `Provider '${id}' not found`);
  const url = `${endpointOf(provider).replace(/\/+$/, '')}/v1${path}`;
  return forward(node, { provider: id, url, headers: authorizationFor(node, c, provider), body: { ...body, model } });
}

export function mediaRoutes(app: Hono<NodeHonoEnv>, node: FakeNode): void {
  for (const [path, method] of Object.entries(PYTHON_METHOD_BY_PATH)) {
    for (const base of ['/api/v1', '/api']) app.post(`${base}${path}`, (c) => handleGlobalRequest(node, c, path, method));
    app.post(`/api/u/:username${path}`, (c) => handleUserRequest(node, c, path));
  }
  for (const base of ['/api/v1', '/api']) {
    app.post(`${base}/audio/transcriptions`, async (c) => {
      const form = await c.req.parseBody();
      // A real node validates the model name, and then always fails with this Python error.
      requireProviderAndModel(node, { model: stringOrEmpty(form['model']) });
      throw new Error("'FormData' object does not support item assignment");
    });
  }
}
