import { fallsBackToLogin, hasRejectedKey, KILO_TYPES, OPENAI_TYPES, TYPES_WITH_NAME_ERROR } from '../provider-types.js';
import type { ChatRequest, ChatResponse } from './chat/chat-types.js';
import { type ProviderConfig, parseUserProvider } from './config.js';
import { type FakeNode, failureCounterOf } from './node.js';
import { ProviderState } from './provider-state.js';
import type { ProviderCallContext } from './providers/call-context.js';
import { coderaiSettings } from './providers/coderai.js';
import { ollamaChat, ollamaStream } from './providers/ollama.js';
import { sdkChat, sdkStream } from './providers/sdk.js';

/** Calls one provider on behalf of one request. */
export interface ProviderHandler {
  readonly id: string;
  readonly config: ProviderConfig;
  readonly state: ProviderState;
  /** @throws UpstreamError, after counting one failure against the provider */
  chat(request: ChatRequest): Promise<ChatResponse>;
  /** Yields formatted server-sent events. The provider is called when the first one is read. */
  stream(request: ChatRequest): AsyncIterable<string>;
}

/** The provider types that real AISBF calls through OpenAI's SDK. The only other type that the fake can call is `ollama`. */
const sdkTypes = new Set([...KILO_TYPES, ...OPENAI_TYPES, 'codex', 'coderai']);
const defaultCooldownSeconds = 300;

async function configOf(node: FakeNode, id: string, userId: number | null): Promise<ProviderConfig> {
  if (userId === null) {
    const config = node.config.providers.get(id);
    if (config === undefined) throw new Error(`Provider '${id}' not found`);
    return config;
  }
  // The configuration of a user's provider is read for each request. Only the list of ids is cached.
  const row = await node.database.userProvider(userId, id).catch(() => undefined);
  const config = row && parseUserProvider(row.config);
  if (config === undefined) throw new Error(`Provider '${id}' not found in user configuration`);
  return config;
}

/** A fake node reads no login. It takes one for granted, unless the provider says that it requires a key. */
function assertCanBeBuilt({ quirks }: FakeNode, id: string, config: ProviderConfig): void {
  const { type } = config;
  if (quirks.has('openai-type-fails') && TYPES_WITH_NAME_ERROR.includes(type)) throw new Error("name 'logging' is not defined");
  if (hasRejectedKey(config) || (config.api_key_required && fallsBackToLogin(config)) || coderaiSettings(config).isHttpDisabled)
    throw new Error(`Provider '${id}' credentials not valid or not configured`);
  if (type !== 'ollama' && !sdkTypes.has(type)) throw new Error(`Unsupported provider type: ${type}`);
}

/**
 * Creates a provider's handler. Real AISBF does this for each request.
 * @throws a plain error, which the client sees as a plain-text 500, if the provider cannot be built
 */
export async function buildProvider(node: FakeNode, id: string, userId: number | null): Promise<ProviderHandler> {
  const config = await configOf(node, id, userId);
  const isOllama = config.type === 'ollama';
  assertCanBeBuilt(node, id, config);
  // Users' providers and those of the type `coderai` get a new failure counter each time, so their failures never accumulate.
  const hasNewCounter = userId !== null || config.type === 'coderai';
  const state = await ProviderState.load({
    providerId: id,
    userId,
    apiKey: config.api_key,
    // Real AISBF reads the cooldown from the global provider with this id, even for a user's provider.
    cooldownSeconds: node.config.providers.get(id)?.default_error_cooldown ?? defaultCooldownSeconds,
    tracking: hasNewCounter ? { failures: 0, disabledUntil: null } : failureCounterOf(node, id),
    cache: node.cache,
    database: node.database,
    locks: node.locks,
    quirks: node.quirks,
    log: node.log,
  });
  const context: ProviderCallContext = { node, id, config, state };
  return {
    id,
    config,
    state,
    chat: (request) => (isOllama ? ollamaChat(context, request) : sdkChat(context, request)),
    stream: (request) => (isOllama ? ollamaStream(context, request) : sdkStream(context, request)),
  };
}
