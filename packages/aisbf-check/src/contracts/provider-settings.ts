import { mapValues } from 'es-toolkit';
import { z } from 'zod';

// A global token gets 403 below `/api/u/`, so only this MCP tool shows it the providers' settings (docs/internals/aisbf 1.3). The tool returns
// all of providers.json, with the API keys. Only numbers, flags and fixed words are taken from it, so no secret can be among them.

export const PROVIDER_SETTINGS_CALL = { path: '/mcp/tools/call', body: { name: 'get_providers_config', arguments: {} } } as const;

const FEATURE_FLAGS = [
  'enable_nsfw_classification',
  'enable_privacy_classification',
  'enable_context_condensation',
  'enable_response_cache',
  'enable_prompt_batching',
  'enable_prompt_security',
  'enable_context_lens',
  'block_high_risk_prompts',
];

/** A node also takes numbers and flags in quotes. */
const number = z.union([
  z.number(),
  z
    .string()
    .regex(/^-?\d{1,12}(\.\d{1,6})?$/)
    .transform(Number),
]);
const flag = z.union([z.boolean(), z.literal([0, 1]).transform(Boolean), z.stringbool()]);
const method = z.enum([
  'hierarchical',
  'conversational',
  'semantic',
  'algorithmic',
  'sliding_window',
  'importance_based',
  'entity_aware',
  'code_aware',
]);
const methods = z.union([method.transform((one) => [one]), z.array(method).min(1)]);

type Value = number | boolean | readonly string[];
type Fields = Readonly<Record<string, z.ZodType<Value>>>;

const fieldsOf = (schema: z.ZodType<Value>, names: readonly string[]): Fields => Object.fromEntries(names.map((name) => [name, schema]));

/** Names, prices and whatever a node fetches from its provider are left out, because healthy nodes differ in them. */
const PROVIDER_FIELDS: Fields = {
  ...fieldsOf(number, ['rate_limit', 'cache_ttl', 'min_cacheable_tokens', 'default_max_tokens', 'default_max_request_tokens']),
  ...fieldsOf(number, ['default_rate_limit', 'default_rate_limit_TPM', 'default_rate_limit_TPH', 'default_rate_limit_TPD']),
  ...fieldsOf(number, ['default_context_size', 'default_condense_context', 'default_error_cooldown']),
  ...fieldsOf(flag, ['api_key_required', 'enable_native_caching', ...FEATURE_FLAGS]),
  default_condense_method: methods,
};
const MODEL_FIELDS: Fields = {
  ...fieldsOf(number, ['rate_limit', 'max_tokens', 'max_request_tokens', 'error_cooldown', 'context_length']),
  ...fieldsOf(flag, ['nsfw', 'privacy', ...FEATURE_FLAGS]),
};

/** A save on the dashboard writes out defaults that a file by hand omits. */
const PROVIDER_DEFAULTS = { rate_limit: 0, enable_native_caching: false, min_cacheable_tokens: 1024 };
const MODEL_DEFAULTS = { rate_limit: 0, nsfw: false, privacy: false };

export type Settings = Readonly<Record<string, Value>>;

const settingsIn = (config: Readonly<Record<string, unknown>>, fields: Fields): Settings =>
  Object.fromEntries(
    Object.entries(fields).flatMap(([name, schema]) => {
      const { data } = schema.safeParse(config[name]);
      return data === undefined ? [] : [[name, data]];
    }),
  );

const fileSchema = z.object({
  result: z.object({ providers: z.record(z.string(), z.looseObject({ models: z.array(z.looseObject({ name: z.string() })).catch([]) })) }),
});

/** Returns the tool's response with only the settings that are compared, or undefined if it is no such response. */
export function withSettingsOnly(json: unknown): object | undefined {
  const { data } = fileSchema.safeParse(json);
  if (data === undefined) return undefined;
  const providers = mapValues(data.result.providers, (provider) => ({
    ...settingsIn(provider, PROVIDER_FIELDS),
    models: provider.models.map((model) => ({ name: model.name, ...settingsIn(model, MODEL_FIELDS) })),
  }));
  return { result: { providers } };
}

export interface ProviderSettings {
  readonly own: Settings;
  readonly models: ReadonlyMap<string, Settings>;
}

/** Returns the settings by provider id, or undefined if the response has none. */
export function providerSettingsIn(json: unknown): ReadonlyMap<string, ProviderSettings> | undefined {
  const { data } = fileSchema.safeParse(json);
  if (data === undefined) return undefined;
  return new Map(
    Object.entries(data.result.providers).map(([id, provider]) => [
      id,
      {
        own: { ...PROVIDER_DEFAULTS, ...settingsIn(provider, PROVIDER_FIELDS) },
        models: new Map(provider.models.map((model) => [model.name, { ...MODEL_DEFAULTS, ...settingsIn(model, MODEL_FIELDS) }])),
      },
    ]),
  );
}
