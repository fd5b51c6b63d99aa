import { z } from 'zod';
import { isMap } from '../../model/json-value.js';
import {
  chatSchema,
  conditionsSchema,
  defaultsSchema,
  eachSchema,
  expectSchema,
  specFileSchema,
  specSchema,
  stepSchema,
} from './spec-schema.js';

type Schema = Readonly<Record<string, unknown>>;

const reference = (name: string): Schema => ({ $ref: `#/definitions/${name}` });
/** Allows keys that begin with `x-`, below which users define YAML anchors. */
const ANCHOR_KEYS = { patternProperties: { '^x-': { description: 'Free for YAML anchors.' } } };
const VARIABLE = { type: 'string', pattern: String.raw`^\{\{\s*\w+\s*\}\}$` };

/** Lets every property also be a `{{variable}}`, because a parameterized spec (one with an `each` key) may use a variable as any value. */
function allowingVariables(schema: Schema): Schema {
  const properties = Object.entries(isMap(schema['properties']) ? schema['properties'] : {}).map(([key, property]) => {
    const { description, ...constraints } = isMap(property) ? property : {};
    return [key, { description, anyOf: [constraints, VARIABLE] }];
  });
  return { ...schema, properties: Object.fromEntries(properties) };
}

/**
 * Converts a Zod schema to JSON Schema. Zod adds a definition of "any JSON value", with a name like `__schema0`. That definition and the
 * references to it are removed, because an empty schema means the same.
 */
function toJsonSchema(schema: z.ZodType): Schema {
  const { $schema: _draft, definitions: _anyJson, ...converted } = z.toJSONSchema(schema, { io: 'input', target: 'draft-7' });
  const isAnyJsonReference = (key: string, value: unknown): boolean => key === '$ref' && String(value).includes('__schema');
  return JSON.parse(JSON.stringify(converted), (key, value) => (isAnyJsonReference(key, value) ? undefined : value));
}

/** Returns the definitions that a spec refers to. The cluster file's schema includes them too, for inline specs. */
export const specDefinitions = (): Schema => ({
  spec: { ...allowingVariables(toJsonSchema(specSchema)), ...ANCHOR_KEYS, required: ['name'] },
  step: allowingVariables(toJsonSchema(stepSchema)),
  chat: { ...allowingVariables(toJsonSchema(chatSchema)), anyOf: [{ required: ['model'] }, { required: ['file'] }] },
  expect: allowingVariables(toJsonSchema(expectSchema)),
  each: toJsonSchema(eachSchema),
  // An expected value is either a map of conditions, such as `{ min: 1 }`, or any value that has no condition as a key.
  matcher: {
    anyOf: [
      allowingVariables(toJsonSchema(conditionsSchema)),
      {
        description: 'A plain value, which must be equal.',
        not: { type: 'object', anyOf: Object.keys(conditionsSchema.shape).map((key) => ({ required: [key] })) },
      },
    ],
  },
});

/** The loader checks more than a schema can express. */
export const specFileJsonSchema = (): Schema => ({
  // A file is either a list of specs or a map with the key `specs`. An item of the list may also hold only YAML anchors.
  anyOf: [
    {
      type: 'array',
      items: { anyOf: [reference('spec'), { type: 'object', ...ANCHOR_KEYS, additionalProperties: false, minProperties: 1 }] },
    },
    { ...toJsonSchema(specFileSchema), ...ANCHOR_KEYS, required: ['specs'] },
  ],
  definitions: { ...specDefinitions(), defaults: toJsonSchema(defaultsSchema) },
});
