import { z } from 'zod';
import { autoselectsSchema, providersSchema, rotationsSchema } from './schemas.js';

/*
 * The fields that built-in checks read of a node's configuration listings (docs/internals/aisbf 1.3, 1.4). `z.object` drops all others: an
 * administrator is shown the whole configuration of every provider, with its keys.
 */

const provider = providersSchema.shape.providers.valueType;
const rotation = rotationsSchema.valueType;
const autoselect = autoselectsSchema.valueType;

const byId = (fields: z.ZodRawShape) => z.record(z.string(), z.object(fields));
const listOf = (item: z.ZodObject) => z.array(z.object(item.shape));

const userListing = (list: string) => z.looseObject({ [list]: byId({ source: z.string().optional() }) });

const LISTINGS: readonly (readonly [path: RegExp, fields: z.ZodType])[] = [
  [/^\/api\/v1\/providers$/, z.looseObject({ providers: byId(provider.shape) })],
  [/^\/api\/rotations$/, byId({ ...rotation.shape, models: listOf(rotation.shape.models.element) })],
  [/^\/api\/autoselect$/, byId({ ...autoselect.shape, available_models: listOf(autoselect.shape.available_models.element) })],
  [/^\/api\/u\/[^/]+\/providers$/, userListing('providers')],
  [/^\/api\/u\/[^/]+\/rotations$/, userListing('rotations')],
  [/^\/api\/u\/[^/]+\/autoselects$/, userListing('autoselects')],
];

/** The schema that keeps the fields which built-in checks read at this path; undefined if it is not a configuration listing. */
export const configListingAt = (path: string): z.ZodType | undefined => LISTINGS.find(([paths]) => paths.test(path))?.[1];
