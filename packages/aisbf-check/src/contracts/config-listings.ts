import { z } from 'zod';
import { autoselectsSchema, providersSchema, rotationsSchema } from './schemas.js';

/**
 * Schemas that reduce a node's configuration listings to the fields that built-in checks read (docs/internals/aisbf 1.3, 1.4). `z.object`
 * drops all other fields. That matters because an administrator's listing includes the API keys of every provider.
 */

const provider = providersSchema.shape.providers.valueType;
const rotation = rotationsSchema.valueType;
const autoselect = autoselectsSchema.valueType;

const byId = (fields: z.ZodRawShape) => z.record(z.string(), z.object(fields));
const listOf = (item: z.ZodObject) => z.array(z.object(item.shape));

const userListing = (listName: string) => z.looseObject({ [listName]: byId({ source: z.string().optional() }) });

const LISTINGS: readonly { readonly pattern: RegExp; readonly schema: z.ZodType }[] = [
  { pattern: /^\/api\/v1\/providers$/, schema: z.looseObject({ providers: byId(provider.shape) }) },
  { pattern: /^\/api\/rotations$/, schema: byId({ ...rotation.shape, models: listOf(rotation.shape.models.element) }) },
  {
    pattern: /^\/api\/autoselect$/,
    schema: byId({ ...autoselect.shape, available_models: listOf(autoselect.shape.available_models.element) }),
  },
  { pattern: /^\/api\/u\/[^/]+\/providers$/, schema: userListing('providers') },
  { pattern: /^\/api\/u\/[^/]+\/rotations$/, schema: userListing('rotations') },
  { pattern: /^\/api\/u\/[^/]+\/autoselects$/, schema: userListing('autoselects') },
];

export const configListingAt = (path: string): z.ZodType | undefined => LISTINGS.find(({ pattern }) => pattern.test(path))?.schema;
