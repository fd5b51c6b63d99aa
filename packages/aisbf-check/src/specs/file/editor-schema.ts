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

type Schema = Readonly<Record<string, unknown>>;

const reference = (name: string): Schema => ({ $ref: `#/definitions/${name}` });
const ANCHOR_KEYS = { patternProperties: { '^x-': { description: 'Free for YAML anchors.' } } };
const VARIABLE = { type: 'string', pattern: String.raw`^\{\{\s*\w+\s*\}\}$` };

/** With `each`, a `{{variable}}` may stand for the value of any key. */
function allowingVariables(schema: Schema): Schema {
  const properties = Object.entries(isMap(schema['properties']) ? schema['properties'] : {}).map(([key, property]) => {
    const { description, ...form } = isMap(property) ? property : {};
    return [key, { description, anyOf: [form, VARIABLE] }];
  });
  return { ...schema, properties: Object.fromEntries(properties) };
}

/** Zod adds a definition of "any JSON value" to each converted schema. It is removed, because an empty schema means the same. */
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
