/** A mutable JSON value, as JSON.parse returns it. Libraries whose types do not accept `readonly` values need it. */
export type PlainJson = null | boolean | number | string | PlainJson[] | { [key: string]: PlainJson };

/** Copies a value as typed JSON. Anything that is not a JSON value becomes null. */
export function toJson(value: unknown): PlainJson {
  if (value === null || typeof value === 'string' || typeof value === 'boolean' || typeof value === 'number') return value;
  if (Array.isArray(value)) return value.map(toJson);
  if (typeof value !== 'object') return null;
  return Object.fromEntries(Object.entries(value).map(([key, inner]) => [key, toJson(inner)]));
}
