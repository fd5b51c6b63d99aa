/**
 * The fields that checks read from the items of a node's listings: models, rotation members and autoselect choices (docs/internals/aisbf 1.4).
 * No check reads the other fields, such as descriptions and prices, which make up most of a long listing.
 */
export const LISTED_FIELDS: ReadonlySet<string> = new Set([
  'id',
  'object',
  'created',
  'owned_by',
  'source',
  'name',
  'provider_id',
  'weight',
  'model_id',
  // These are the fields of the items in a validation error.
  'type',
  'loc',
  'msg',
]);
