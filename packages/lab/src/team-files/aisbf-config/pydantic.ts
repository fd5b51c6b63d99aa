/** Validates as Pydantic does in its lax mode, which converts between types in ways that JSON Schema validators do not. */
import { isPlainObject } from 'es-toolkit';
import { alternativesOf, type FieldSchema, type ReleaseModels } from './release-models.js';

export type FieldPath = readonly (string | number)[];

/** A problem never quotes the value, because any value may be a key. */
export interface FieldProblem {
  readonly path: FieldPath;
  readonly cause: string;
}

const DIGITS = String.raw`\d+(_\d+)*`;
const INTEGER_TEXT = new RegExp(String.raw`^[+-]?${DIGITS}(\.0+)?$`);
const NUMBER_TEXT = new RegExp(String.raw`^[+-]?((${DIGITS}\.?(${DIGITS})?|\.${DIGITS})(e[+-]?\d+)?|inf|infinity|nan)$`, 'i');

/** Returns undefined for a value that is no number for Pydantic. */
export function asNumber(value: unknown): number | undefined {
  if (typeof value === 'number' || typeof value === 'boolean') return Number(value);
  return typeof value === 'string' && NUMBER_TEXT.test(value.trim()) ? Number(value.replaceAll('_', '')) : undefined;
}

export const isInteger = (value: unknown): boolean =>
  typeof value === 'string' ? INTEGER_TEXT.test(value.trim()) : Number.isInteger(asNumber(value));

/** Returns undefined for a value that is no boolean for Pydantic. */
export function asBoolean(value: unknown): boolean | undefined {
  if (typeof value === 'object') return undefined;
  if (/^(1|on|t|true|y|yes)$/i.test(String(value))) return true;
  return /^(0|off|f|false|n|no)$/i.test(String(value)) ? false : undefined;
}

/** In Python, empty lists and dictionaries are false too. */
export const isTruthy = (value: unknown): boolean =>
  typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : Boolean(value);

const TYPES: Readonly<Record<NonNullable<FieldSchema['type']>, { readonly name: string; accepts(value: unknown): boolean }>> = {
  string: { name: 'a text', accepts: (value) => typeof value === 'string' },
  integer: { name: 'a whole number', accepts: isInteger },
  number: { name: 'a number', accepts: (value) => asNumber(value) !== undefined },
  boolean: { name: 'true or false', accepts: (value) => asBoolean(value) !== undefined },
  null: { name: 'null', accepts: (value) => value === null },
  array: { name: 'a list', accepts: Array.isArray },
  object: { name: 'an object', accepts: isPlainObject },
};

const matches = ({ type, enum: allowed }: FieldSchema, value: unknown): boolean =>
  allowed?.some((text) => text === value) ?? (type === undefined || TYPES[type].accepts(value));

const nameOf = ({ type = 'object', enum: allowed }: FieldSchema): string => allowed?.join(', ') ?? TYPES[type].name;

/** Returns the schema of an object's field, or undefined if the model does not have it. */
export function schemaOfField({ properties = {}, additionalProperties }: FieldSchema, key: string): FieldSchema | undefined {
  if (Object.hasOwn(properties, key)) return properties[key];
  return additionalProperties === true ? {} : additionalProperties;
}

export function validate(value: unknown, schema: FieldSchema, models: ReleaseModels, path: FieldPath): readonly FieldProblem[] {
  const alternatives = alternativesOf(schema, models);
  const matching = alternatives.find((alternative) => matches(alternative, value));
  if (matching === undefined) return [{ path, cause: `expected ${alternatives.map(nameOf).join(' or ')}` }];
  if (matching.type === undefined) return [];
  if (Array.isArray(value)) return value.flatMap((item, index) => validate(item, matching.items ?? {}, models, [...path, index]));
  if (!isPlainObject(value)) return [];
  const missing = (matching.required ?? []).filter((key) => !Object.hasOwn(value, key));
  return [
    ...missing.map((key) => ({ path: [...path, key], cause: 'it is missing' })),
    ...Object.entries(value).flatMap(([key, field]) => validate(field, schemaOfField(matching, key) ?? {}, models, [...path, key])),
  ];
}
