import { readFileSync } from 'node:fs';
import { Ajv } from 'ajv';
import { describe, expect, it } from 'vitest';
import { parse } from 'yaml';
import { isMap } from '../../model/json-value.js';
import { specDefinitions, specFileJsonSchema } from './editor-schema.js';

const read = (path: string): string => readFileSync(new URL(`../../../${path}`, import.meta.url), 'utf8');
const shipped = { specs: JSON.parse(read('schema/specs.schema.json')), cluster: JSON.parse(read('schema/cluster.schema.json')) };
const validatorOf = (schema: object) => new Ajv({ strict: false, validateFormats: false }).compile(schema);

function undescribedKeys(schema: unknown, path: string): readonly string[] {
  if (typeof schema !== 'object' || schema === null) return [];
  const properties = isMap(schema) && isMap(schema['properties']) ? Object.entries(schema['properties']) : [];
  return [
    ...properties.flatMap(([key, property]) => (isMap(property) && property['description'] ? [] : [`${path}/${key}`])),
    ...Object.entries(schema).flatMap(([key, inner]) => undescribedKeys(inner, `${path}/${key}`)),
  ];
}

it.each(Object.entries(shipped))('every key of the %s schema has a description', (_name, schema) => {
  expect(undescribedKeys(schema, '')).toEqual([]);
});

describe('the shipped JSON Schema of spec files', () => {
  const isValid = validatorOf(shipped.specs);

  it('matches the schema of the loader (npm run build regenerates it)', () => {
    expect(shipped.specs).toMatchObject(specFileJsonSchema());
    expect(shipped.cluster.definitions).toMatchObject(specDefinitions());
  });

  it.each([
    'testing/specs/one-step.yaml',
    'testing/specs/several-steps.yaml',
    '../../examples/cluster/specs/playbook.yaml',
    '../../examples/cluster/specs/support-bot.yaml',
  ])('accepts %s', (path) => expect(isValid(parse(read(path)))).toBe(true));

  it('accepts anchors, and a variable in place of a number', () => {
    expect(isValid([{ 'x-a': 1 }, { name: 'a', request: 'GET /', expect: { maxLatencyMs: '{{limit}}', json: { a: { b: 1 } } } }])).toBe(
      true,
    );
  });

  it.each([
    [{ request: 'GET /' }],
    [{ name: 'a', reqest: 'GET /' }],
    [{ name: 'a', steps: [{ request: 'GET /', expect: { status: 'ok' } }] }],
    [{ name: 'a', request: 'GET /', expect: { json: { a: { min: 'few' } } } }],
  ])('rejects %j', (spec) => expect(isValid([spec])).toBe(false));
});

it('the schema of the cluster file validates inline specs', () => {
  const isValid = validatorOf(shipped.cluster);
  expect(isValid({ nodes: ['http://a'], specs: ['specs/', { name: 'a', request: 'GET /' }] })).toBe(true);
  expect(isValid({ nodes: ['http://a'], specs: [{ name: 'a', reqest: 'GET /' }] })).toBe(false);
});
