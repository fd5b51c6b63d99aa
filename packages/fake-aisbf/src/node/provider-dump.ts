import type { ProviderConfig } from './config.js';
import type { Json, JsonObject } from './json.js';
import { isObject } from './json.js';
import type { FakeNode } from './node.js';

// This file formats a provider for the listing that an admin user gets. That listing shows every field, with defaults for unconfigured ones.

const featureFlags = [
  'enable_nsfw_classification',
  'enable_privacy_classification',
  'enable_context_condensation',
  'enable_response_cache',
  'enable_prompt_batching',
  'enable_prompt_security',
  'enable_context_lens',
  'block_high_risk_prompts',
];

const modelFields = [
  'rate_limit',
  'max_request_tokens',
  'max_tokens',
  'error_cooldown',
  'description',
  'context_length',
  'architecture',
  'pricing',
  'top_provider',
  'supported_parameters',
  'default_parameters',
  ...featureFlags,
  'studio_capabilities',
  'studio_capability_source',
  'studio_capability_unknown',
  'studio_capability_notes',
];

const providerFields = [
  'auth_config',
  ...['kiro', 'kilo', 'claude', 'codex', 'qwen', 'coderai', 'runpod'].map((type) => `${type}_config`),
  ...['rate_limit', 'max_request_tokens', 'max_tokens', 'rate_limit_TPM', 'rate_limit_TPH', 'rate_limit_TPD'].map(
    (name) => `default_${name}`,
  ),
  ...['context_size', 'condense_context', 'condense_method', 'error_cooldown'].map((name) => `default_${name}`),
  'cache_ttl',
  'prompt_cache_key',
  ...['free_tier_limit', 'free_tier_period', 'free_tier_limit_type', 'premium_reference_monthly_cost', 'free_tier_description'],
  ...['requests', 'tokens'].flatMap((unit) => ['daily', 'weekly', 'monthly'].map((period) => `pro_tier_${unit}_${period}`)),
  ...featureFlags,
];

const secretFields = new Set(['api_key', 'password', 'secret', 'token']);

const nulls = (fields: readonly string[]): JsonObject => Object.fromEntries(fields.map((field) => [field, null]));

/** Copies a value from a configuration file, which can only contain JSON, and gives it the type `Json`. */
const asJson = (value: unknown): Json => JSON.parse(JSON.stringify(value ?? null));

export function dumpProvider({ quirks }: FakeNode, config: ProviderConfig): JsonObject {
  const models = (config.models ?? []).map((model) => asJson({ ...nulls(modelFields), nsfw: false, privacy: false, ...model }));
  const completeConfig = asJson({
    rate_limit: 0,
    ...(quirks.has('direct-calls-limited') && { client_rate_limit_rps: 0, client_rate_limit_rpm: 0, client_rate_limit_rph: 0 }),
    ...nulls(providerFields),
    enable_native_caching: false,
    min_cacheable_tokens: 1024,
    ...config,
  });
  const entries = isObject(completeConfig) ? Object.entries(completeConfig) : [];
  return { ...Object.fromEntries(entries.filter(([key]) => !secretFields.has(key))), models };
}

export { asJson };
