import { z } from 'zod';
import type { Member } from './contract.js';
import { parseModel } from './model-grammar.js';
import { autoselectsSchema, modelsSchema, providersSchema, rotationsSchema } from './schemas.js';

/** Returns undefined for an invalid listing, which the functions below treat as empty. A separate check reports invalid listings. */
const parseListing = <T>(schema: z.ZodType<T>, json: unknown): T | undefined => {
  const parsed = schema.safeParse(json);
  return parsed.success ? parsed.data : undefined;
};

/** Returns the members of each rotation, from `GET /api/rotations` (docs/internals/aisbf 1.4). */
export function rotationsOf(json: unknown): ReadonlyMap<string, readonly Member[]> {
  const listing = parseListing(rotationsSchema, json) ?? {};
  return new Map(
    Object.entries(listing).map(([id, rotation]) => [
      id,
      rotation.models.map(
        (model): Member => ({
          provider: model.provider_id,
          model: model.name,
          ...(typeof model.weight === 'number' && { weight: model.weight }),
        }),
      ),
    ]),
  );
}

const rotationSchema = z.looseObject({
  providers: z.array(z.looseObject({ provider_id: z.string(), models: z.array(z.unknown()).nullish() })),
});

/** Returns the providers that a rotation names without any model, from `GET /api/rotations/ID`. */
export const providersWithoutModels = (json: unknown): readonly string[] =>
  (parseListing(rotationSchema, json)?.providers ?? []).filter(({ models }) => !models?.length).map(({ provider_id }) => provider_id);

const memberSchema = z.object({ name: z.string(), weight: z.number().optional().catch(undefined) });

/** Returns the members of one rotation, from `GET /api/rotations/ID`, or undefined if the JSON is not a rotation. */
export const membersOfRotation = (json: unknown): readonly Member[] | undefined =>
  parseListing(rotationSchema, json)?.providers.flatMap(({ provider_id: provider, models }) =>
    (models ?? [])
      .flatMap((entry) => parseListing(memberSchema, entry) ?? [])
      .map(({ name, weight }) => ({ provider, model: name, ...(weight !== undefined && { weight }) })),
  );

const CONTENT_FLAGS = ['privacy', 'nsfw'] as const;

const memberSettingsSchema = z.object({
  name: z.string(),
  max_tokens: z.int().positive().optional().catch(undefined),
  privacy: z.boolean().catch(false),
  nsfw: z.boolean().catch(false),
});

export interface MemberSettings {
  /** The token limit that the rotation adds to a chat without one. */
  readonly maxTokens: number | undefined;
  /** True if another member has a content flag that this one lacks. A node that classifies prompts keeps flagged ones from this member. */
  readonly lacksContentFlag: boolean;
}

/** Returns what a rotation sets for one member, from `GET /api/rotations/ID`. */
export function memberSettingsIn(json: unknown, member: Member): MemberSettings {
  const entries = (parseListing(rotationSchema, json)?.providers ?? []).flatMap(({ provider_id: provider, models }) =>
    (models ?? []).flatMap((entry) => parseListing(memberSettingsSchema, entry) ?? []).map((settings) => ({ ...settings, provider })),
  );
  const own = entries.find(({ provider, name }) => provider === member.provider && name === member.model);
  return {
    maxTokens: own?.max_tokens,
    lacksContentFlag: CONTENT_FLAGS.some((flag) => own?.[flag] !== true && entries.some((entry) => entry[flag])),
  };
}

/**
 * Returns the rotations that each autoselect chooses among, from `GET /api/autoselect`. `selector` is the model that makes the choice. It is
 * set only if the listing names it as provider and model, which released nodes do not (measured on 0.99.87).
 */
export function autoselectsOf(json: unknown): ReadonlyMap<string, { readonly rotations: readonly string[]; readonly selector?: Member }> {
  const listing = parseListing(autoselectsSchema, json) ?? {};
  return new Map(
    Object.entries(listing).map(([id, autoselect]) => {
      // An empty name parses as undefined.
      const selector = parseModel(autoselect.selection_model ?? '');
      const rotations = autoselect.available_models.map(({ model_id }) => model_id);
      if (selector?.kind !== 'provider') return [id, { rotations }];
      return [id, { rotations, selector: { provider: selector.id, model: selector.model } }];
    }),
  );
}

/** Returns the route that an autoselect uses when its selection fails. */
export const fallbackOf = (json: unknown, id: string): string | undefined =>
  parseListing(autoselectsSchema, json)?.[id]?.fallback ?? undefined;

/** Returns the endpoint and type of each global provider, from `GET /api/v1/providers` (docs/internals/aisbf 1.3). */
export function providersOf(json: unknown): ReadonlyMap<string, { readonly endpoint: string; readonly type: string }> {
  const listing = parseListing(providersSchema, json)?.providers ?? {};
  return new Map(Object.entries(listing).map(([id, { endpoint, type }]) => [id, { endpoint: endpoint ?? '', type }]));
}

const bareList = z.array(z.looseObject({ id: z.string() }));

/** Returns the ids in a model listing, in order. It also accepts the plain array that `/api/ID/models` returns. */
export function modelIdsOf(json: unknown): readonly string[] {
  return (parseListing(modelsSchema, json)?.data ?? parseListing(bareList, json) ?? []).map(({ id }) => id);
}
