import type { Json } from './test-result.js';

export const isJsonList = (value: Json | undefined): value is readonly Json[] => Array.isArray(value);

export const isMap = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === 'object' && value !== null && !Array.isArray(value);

export const isJsonObject = (value: Json | undefined): value is { readonly [key: string]: Json } => isMap(value);

export function mapScalars(value: Json, replace: (scalar: string | number) => Json): Json {
  if (typeof value === 'string' || typeof value === 'number') return replace(value);
  if (isJsonList(value)) return value.map((item) => mapScalars(item, replace));
  return isJsonObject(value) ? Object.fromEntries(Object.entries(value).map(([key, item]) => [key, mapScalars(item, replace)])) : value;
}
