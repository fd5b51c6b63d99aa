import { unixNow } from './chat/chat-types.js';
import type { ProviderConfig } from './config.js';
import { messageOf } from './http-error.js';
import type { JsonObject } from './json.js';
import { type FakeNode, providerIds } from './node.js';
import { asJson } from './provider-dump.js';
import { buildProvider } from './provider-handler.js';

// Entries keep the order of the configuration files.

const NO_USER = null;

/** Rotations and autoselects are listed with this context size unless one is configured. */
const DEFAULT_CONTEXT_TOKENS = 8192;

export function rootListing(node: FakeNode): JsonObject {
  const { rotations, autoselects } = node.config;
  return {
    message: 'AI Proxy Server is running',
    providers: providerIds(node),
    rotations: [...rotations.keys()],
    autoselect: [...autoselects.keys()],
  };
}

type Model = NonNullable<ProviderConfig['models']>[number];

function modelEntry(node: FakeNode, id: string, provider: ProviderConfig, model: Model): JsonObject {
  const copiedFields = ['description', 'architecture', 'pricing', 'top_provider', 'supported_parameters', 'default_parameters'];
  const limit = node.quirks.has('models-lack-request-limit') ? {} : { max_request_tokens: asJson(model['max_request_tokens']) };
  return {
    id: `${id}/${model.name}`,
    object: 'model',
    created: unixNow(),
    owned_by: provider.name,
    provider: id,
    type: 'provider',
    model_name: model.name,
    context_size: model.context_size ?? null,
    capabilities: asJson(model['capabilities'] ?? []),
    ...Object.fromEntries(copiedFields.map((field) => [field, asJson(model[field])])),
    ...limit,
    source: 'local_config',
  };
}

/** A provider whose configuration is unusable is skipped. */
async function providerEntries(node: FakeNode): Promise<readonly JsonObject[]> {
  const entries: JsonObject[] = [];
  for (const [id, config] of node.config.providers) {
    try {
      await buildProvider(node, id, NO_USER);
    } catch (error) {
      node.log(`Skipping provider ${id}: ${messageOf(error)}`);
      continue;
    }
    entries.push(...(config.models ?? []).map((model) => modelEntry(node, id, config, model)));
  }
  return entries;
}

const contextFields = (config: Readonly<Record<string, unknown>>): JsonObject => {
  const size = asJson(config['context_length'] ?? config['default_context_size'] ?? DEFAULT_CONTEXT_TOKENS);
  return { context_window: size, context_length: size };
};

export async function modelListing(node: FakeNode): Promise<{ readonly object: 'list'; readonly data: readonly JsonObject[] }> {
  const rotations = [...node.config.rotations].map(([id, config]) => ({
    id: `rotation/${id}`,
    object: 'model',
    created: unixNow(),
    owned_by: 'aisbf-rotation',
    type: 'rotation',
    rotation_id: id,
    model_name: config.model_name,
    capabilities: asJson(config['capabilities']),
    ...contextFields(config),
  }));
  const autoselects = [...node.config.autoselects].map(([id, config]) => ({
    id: `autoselect/${id}`,
    object: 'model',
    created: unixNow(),
    owned_by: 'aisbf-autoselect',
    type: 'autoselect',
    autoselect_id: id,
    model_name: config.model_name,
    description: config.description,
    capabilities: asJson(config['capabilities']),
    ...contextFields(config),
  }));
  return { object: 'list', data: [...(await providerEntries(node)), ...rotations, ...autoselects] };
}

export function providersListing(node: FakeNode): JsonObject {
  return { providers: Object.fromEntries([...node.config.providers].map(([id, { endpoint, type }]) => [id, { endpoint, type }])) };
}

export async function providersHealth(node: FakeNode): Promise<JsonObject> {
  const health: Record<string, JsonObject> = {};
  for (const id of node.config.providers.keys()) {
    try {
      const provider = await buildProvider(node, id, NO_USER);
      health[id] = { status: provider.state.health() };
    } catch (error) {
      health[id] = { status: 'error', detail: messageOf(error) };
    }
  }
  return health;
}
