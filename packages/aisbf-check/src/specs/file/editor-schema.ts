import { z } from 'zod';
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
import { isMap } from './variables.js';

// Builds the JSON Schema of spec files, the YAML files in which users write their own tests (specs).

type Schema = Readonly<Record<string, unknown>>;

const reference = (name: string): Schema => ({ $ref: `#/definitions/${name}` });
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
function convert(schema: z.ZodType): Schema {
  const { $schema: _draft, definitions: _anyJson, ...converted } = z.toJSONSchema(schema, { io: 'input', target: 'draft-7' });
  return JSON.parse(JSON.stringify(converted), (key, value) => (key === '$ref' && value.includes('__schema') ? undefined : value));
}

/** Returns the definitions that a spec refers to. The cluster file's schema includes them too, for inline specs. */
export const specDefinitions = (): Schema => ({
  spec: { ...allowingVariables(convert(specSchema)), ...ANCHOR_KEYS, required: ['name'] },
  step: allowingVariables(convert(stepSchema)),
  chat: { ...allowingVariables(convert(chatSchema)), required: ['model'] },
  expect: allowingVariables(convert(expectSchema)),
  each: convert(eachSchema),
  matcher: {
    anyOf: [
      allowingVariables(convert(conditionsSchema)),
      {
        description: 'A plain value, which must be equal.',
        not: { type: 'object', anyOf: Object.keys(conditionsSchema.shape).map((key) => ({ required: [key] })) },
      },
    ],
  },
});

/** Returns the JSON Schema of a spec file, which editors use to complete and explain keys. The loader checks more than a schema can express. */
export const specFileJsonSchema = (): Schema => ({
  anyOf: [
    {
      type: 'array',
      items: { anyOf: [reference('spec'), { type: 'object', ...ANCHOR_KEYS, additionalProperties: false, minProperties: 1 }] },
    },
    { ...convert(specFileSchema), ...ANCHOR_KEYS, required: ['specs'] },
  ],
  definitions: { ...specDefinitions(), defaults: convert(defaultsSchema) },
});
