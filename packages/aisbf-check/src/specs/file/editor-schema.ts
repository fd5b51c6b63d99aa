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

/** Zod gives each converted schema a definition of "any JSON value". Editors need none, because an empty schema says the same. */
function convert(schema: z.ZodType): Schema {
  const { $schema: _draft, definitions: _anyJson, ...converted } = z.toJSONSchema(schema, { io: 'input', target: 'draft-7' });
  return JSON.parse(JSON.stringify(converted), (key, value) => (key === '$ref' && value.includes('__schema') ? undefined : value));
}

/** The definitions that a spec refers to. The cluster file's schema has them too, for specs in place. */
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

/** The JSON Schema of a spec file, with which editors complete and explain keys. The loader checks more than it can say. */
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
