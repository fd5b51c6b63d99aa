/** Any JSON value. The functions below read untrusted JSON without throwing. */
export type Json = null | boolean | number | string | readonly Json[] | JsonObject;

export interface JsonObject {
  readonly [key: string]: Json | undefined;
}

export const isObject = (value: unknown): value is JsonObject => typeof value === 'object' && value !== null && !Array.isArray(value);

export const isList = (value: unknown): value is readonly Json[] => Array.isArray(value);

export const jsonProperty = (value: unknown, key: string): Json | undefined => (isObject(value) ? value[key] : undefined);

export const stringOrEmpty = (value: unknown): string => (typeof value === 'string' ? value : '');

export const numberOrZero = (value: unknown): number => (typeof value === 'number' ? value : 0);
