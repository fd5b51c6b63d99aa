// Part of `npm run build`: the JSON Schemas that ship with the packages, from the zod schemas that read and write the real things.
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { z } from 'zod';
import { importSources } from './build/import-sources.mjs';

const folder = (name) => new URL(`../packages/${name}/`, import.meta.url);

const {
  clusterFileSchema,
  withShortForms,
  specDefinitions,
  specFileJsonSchema,
  documentSchema,
  alertSchema,
  fleetFileSchema,
  sharedLeaves,
  fleetDocumentSchema,
} = await importSources([
  'packages/aisbf-check/src/cluster-file/cluster-schema',
  'packages/aisbf-check/src/cluster-file/short-forms',
  'packages/aisbf-check/src/specs/file/editor-schema',
  'packages/aisbf-check/src/report/document-schema',
  'packages/nightly/src/alerts/alert-schema',
  'packages/nightly/src/fleet/fleet-file-schema',
  'packages/aisbf-check/src/cluster-file/configuration-file',
  'packages/nightly/src/fleet/fleet-document-schema',
]);

function write(name, schema, meta) {
  const out = new URL('schema/', folder(meta.of ?? 'aisbf-check'));
  mkdirSync(out, { recursive: true });
  const { $schema, ...rest } = (meta.widen ?? ((one) => one))(z.toJSONSchema(schema, { io: meta.io, target: 'draft-7' }));
  const document = { $schema, $id: meta.id, title: meta.title, ...rest };
  writeFileSync(fileURLToPath(new URL(name, out)), `${JSON.stringify(document, null, 2)}\n`);
}

write('cluster.schema.json', clusterFileSchema(), {
  widen: (schema) => ({ ...withShortForms(schema), definitions: { ...schema.definitions, ...specDefinitions() } }),
  io: 'input',
  id: 'aisbf-check/schema/cluster.json',
  title: 'Cluster file of aisbf-check',
});
write('specs.schema.json', z.unknown(), {
  widen: (schema) => ({ ...schema, ...specFileJsonSchema() }),
  io: 'input',
  id: 'aisbf-check/schema/specs.json',
  title: 'Spec file of aisbf-check',
});
write('document.schema.json', documentSchema, {
  io: 'output',
  id: 'aisbf-check/schema/document.json',
  title: 'What aisbf-check diagnose, gate and judge print with --json',
});

write('alert.schema.json', alertSchema, {
  of: 'nightly',
  io: 'output',
  id: 'aisbf-check-nightly/schema/alert.json',
  title: 'What the webhook of notify: gets',
});

write(
  'fleet.schema.json',
  fleetFileSchema(sharedLeaves({ env: {}, folder: '.', readFile: () => '' }), () => []),
  {
    of: 'nightly',
    io: 'input',
    id: 'aisbf-check-nightly/schema/fleet.json',
    title: 'Fleet file of aisbf-check',
  },
);
write('fleet-document.schema.json', fleetDocumentSchema, {
  of: 'nightly',
  io: 'output',
  id: 'aisbf-check-nightly/schema/fleet-document.json',
  title: 'What aisbf-check fleet prints with --json',
});
