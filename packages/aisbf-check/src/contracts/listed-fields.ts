/**
 * The fields to keep in each list item when a long JSON response is reduced to save memory. Checks read only these fields from a node's
 * listings of models and routes (docs/internals/aisbf 1.4). The others, such as descriptions and prices, make up most of a long listing.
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
  // A validation error also holds a list, whose items have these fields.
  'type',
  'loc',
  'msg',
]);
