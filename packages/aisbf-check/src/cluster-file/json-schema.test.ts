import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { z } from 'zod';
import { clusterFileSchema } from './cluster-schema.js';
import { withShortForms } from './short-forms.js';

const shipped = z
  .looseObject({ properties: z.record(z.string(), z.unknown()), required: z.array(z.string()) })
  .parse(JSON.parse(readFileSync(new URL('../../schema/cluster.schema.json', import.meta.url), 'utf8')));

describe('the JSON Schema that editors read', () => {
  it('matches the schema of the loader (npm run build regenerates it)', () => {
    const { $schema: _, ...made } = withShortForms(z.toJSONSchema(clusterFileSchema(), { io: 'input', target: 'draft-7' }));
    expect(shipped).toMatchObject(JSON.parse(JSON.stringify(made)));
  });

  it('requires only the essential keys, and lists every section', () => {
    expect(shipped.required).toEqual(['nodes']);
    expect(Object.keys(shipped.properties)).toEqual(expect.arrayContaining(['entry', 'mysql', 'redis', 'neighbours', 'routes', 'waivers']));
  });
});
