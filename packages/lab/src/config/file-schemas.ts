/** What a released node demands of its files. Fields that are not named here pass through `withoutTexts`. */
import { z } from 'zod';
import { delegationKind } from './route-members.js';

// AISBF validates with Pydantic, which also accepts numbers and booleans in quotes.
const quotedNumber = z.string().regex(z.regexes.number).transform(Number);
const number = z.union([z.number(), quotedNumber], { error: 'expected a number' });
const integer = number.refine(Number.isInteger, 'expected a whole number');
const flag = z.union([z.boolean(), z.stringbool(), z.literal([0, 1]).transform(Boolean)], { error: 'expected true or false' });
const name = z.string().nullish();

const defaults = {
  default_rate_limit: number.nullish(),
  default_max_request_tokens: integer.nullish(),
  default_max_tokens: integer.nullish(),
  default_rate_limit_TPM: integer.nullish(),
  default_rate_limit_TPH: integer.nullish(),
  default_rate_limit_TPD: integer.nullish(),
  default_context_size: integer.nullish(),
  default_condense_context: integer.nullish(),
  default_error_cooldown: integer.nullish(),
  enable_response_cache: flag.nullish(),
};

const providerModel = z.looseObject({
  name: z.string(),
  rate_limit: number.nullish(),
  max_request_tokens: integer.nullish(),
  max_tokens: integer.nullish(),
  context_length: integer.nullish(),
  error_cooldown: integer.nullish(),
});

const provider = z.looseObject({
  id: z.string(),
  name: z.string(),
  type: z.string(),
  endpoint: z.string().default(''),
  api_key_required: flag,
  api_key: name,
  rate_limit: number.exactOptional(),
  models: z.array(providerModel).nullish(),
  ...defaults,
});

export const providersSchema = z.object({ providers: z.record(z.string(), provider) });

const notices = { notifyerrors: flag.exactOptional(), notify_on_failover: flag.exactOptional() };
const route = { model_name: z.string(), capabilities: z.array(z.string()).nullish(), context_length: integer.nullish(), ...defaults };

const member = z
  .looseObject({
    provider_id: z.string(),
    api_key: name,
    weight: number.nullish(),
    models: z.array(z.looseObject({ name: z.string(), weight: z.number().exactOptional() })).nullish(),
  })
  .superRefine(({ provider_id, models }, context) => {
    if (delegationKind(provider_id) !== undefined) return;
    for (const [index, { weight }] of (models ?? []).entries()) {
      if (weight === undefined) context.addIssue({ code: 'custom', path: ['models', index, 'weight'] });
    }
  });

export const rotationsSchema = z.object({
  ...notices,
  rotations: z.record(z.string(), z.looseObject({ ...route, ...notices, providers: z.array(member) })),
});

const autoselect = z.looseObject({
  ...route,
  description: z.string(),
  selection_model: z.string().default('internal'),
  fallback: z.string(),
  available_models: z.array(z.looseObject({ model_id: z.string().default(''), description: z.string(), priority: integer.default(0) })),
});

export const autoselectsSchema = z
  .record(z.string(), autoselect)
  .refine((autoselects) => Object.keys(autoselects).length > 0, 'expected at least one autoselect');

const section = z.looseObject({ enabled: flag.exactOptional() }).nullish();
const store = z.object({ type: name }).nullish();

/** The other sections hold addresses and accounts: server, dashboard, tor, smtp, oauth2, billing and internal_model. */
export const settingsSchema = z.object({
  database: store,
  cache: store,
  auth: section,
  mcp: section,
  response_cache: z
    .object({ enabled: flag.default(true), backend: name, ttl: integer.default(600), max_memory_cache: integer.default(1000) })
    .nullish(),
  classify_nsfw: flag.exactOptional(),
  classify_privacy: flag.exactOptional(),
  classify_semantic: flag.exactOptional(),
  feature_controls: section,
  batching: section,
  adaptive_rate_limiting: section,
  client_rate_limiting: section,
});

export type WrittenProvider = z.infer<typeof provider>;

/** The files of one folder, with their keys and addresses. */
export interface WrittenFiles {
  readonly providers: Readonly<Record<string, WrittenProvider>>;
  readonly rotations: z.infer<typeof rotationsSchema> | undefined;
  readonly autoselects: z.infer<typeof autoselectsSchema> | undefined;
  readonly settings: z.infer<typeof settingsSchema> | undefined;
}
