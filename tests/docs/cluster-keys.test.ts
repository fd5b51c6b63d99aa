import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), 'utf8');

interface Schema {
  readonly properties?: Record<string, Schema>;
  readonly items?: Schema;
  readonly anyOf?: Schema[];
  readonly oneOf?: Schema[];
  readonly default?: unknown;
}

/** Returns each key below a schema with its path. Specs have a reference of their own. */
const keysOf = ({ properties = {}, items, anyOf = [], oneOf = [] }: Schema, path = ''): (readonly [string, Schema])[] => [
  ...Object.entries(properties).flatMap(([name, schema]) => {
    const key = path === '' ? name : `${path}.${name}`;
    return [[key, schema] as const, ...(key === 'specs' ? [] : keysOf(schema, key))];
  }),
  ...(items ? keysOf(items, `${path}[]`) : []),
  ...[...anyOf, ...oneOf].flatMap((alternative) => keysOf(alternative, path)),
];

/** A block that occurs in several places has its rows once. */
const rowNameOf = (key: string) =>
  key
    .replace(/^.*\.file$/, 'file')
    .replace(/^.*\.tls\./, 'tls.')
    .replace(/^.*\.identity\./, 'identities[].')
    .replace(/^(?:waivers\[\]|nodes\[\]\.drain)\.(reason|link|expires)$/, '$1');

const keys = keysOf(JSON.parse(read('packages/aisbf-check/schema/cluster.schema.json')));
const tables = read('docs/reference/cluster-keys.md').match(/^\| key \| what \| default \|\n(?:\|.*\n)+/gm) ?? [];
const rows = [...tables.join('').matchAll(/^\| `(\S+)` \| .+ \| (.+) \|$/gm)].map(([, name, byDefault]) => ({ name, byDefault }));

test('the reference of the cluster file has one row for each key of the schema, and no other', () => {
  expect(keys.length).toBeGreaterThan(150);
  expect(rows.map(({ name }) => name).sort()).toEqual([...new Set(keys.map(([key]) => rowNameOf(key)))].sort());
});

test('each row has the default of the schema', () => {
  const withDefault = keys.filter(([, schema]) => schema.default !== undefined && typeof schema.default !== 'object');
  const defaultInRow = (key: string) => /^`?([^` ]+)/.exec(rows.find(({ name }) => name === rowNameOf(key))?.byDefault ?? '')?.[1];
  expect(withDefault.length).toBeGreaterThan(20);
  expect(withDefault.map(([key]) => [key, defaultInRow(key)])).toEqual(withDefault.map(([key, schema]) => [key, String(schema.default)]));
});
