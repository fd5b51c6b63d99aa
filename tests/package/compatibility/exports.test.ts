import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';

const folder = join(import.meta.dirname, '../../../packages/aisbf-check');

test('each entry point exports the pinned names', async () => {
  const subpaths = Object.keys(JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')).exports);
  const entries = subpaths.filter((subpath) => !subpath.endsWith('.json')).map((subpath) => subpath.replace('.', 'aisbf-check'));
  // Node loads the bundles directly, because Vitest would transform them first.
  const namesOf = (entry: string) => Object.keys(createRequire(import.meta.url)(entry)).toSorted();
  const names = Object.fromEntries(entries.map((entry) => [entry, namesOf(entry)]));
  await expect(stringify(names)).toMatchFileSnapshot('exports.yaml');
});
