import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { outageFaults } from './helpers/outages.js';
import { knownFaults } from './registry.js';

it('docs/reference/faults.md has a row for every fault, marked R where released nodes can show it', async () => {
  const text = await readFile(join(import.meta.dirname, '../../../../docs/reference/faults.md'), 'utf8');
  const rows = new Map([...text.matchAll(/^\| `([a-z0-9-]+)(?::[A-Z/]+)?`( R)? \|/gm)].map((match) => [match[1], match[2] !== undefined]));
  expect(rows).toEqual(new Map([...knownFaults, ...outageFaults].map(({ id, released }) => [id, released])));
});
