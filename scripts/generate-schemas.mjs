// Part of `npm run build`: the JSON Schemas that ship with the packages, from the zod schemas that read and write the real things.
import { mkdirSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { createJiti } from 'jiti';
import { z } from 'zod';

const jiti = createJiti(import.meta.url, { fsCache: false });
const folder = (name) => new URL(`../packages/${name}/`, import.meta.url);
const source = (name, of = 'aisbf-check') => jiti.import(fileURLToPath(new URL(`src/${name}.ts`, folder(of))));

function write(name, schema, meta) {
  const out = new URL('schema/', folder(meta.of ?? 'aisbf-check'));
  mkdirSync(out, { recursive: true });
  const { $schema, ...rest } = (meta.widen ?? ((one) => one))(z.toJSONSchema(schema, { io: meta.io, target: 'draft-7' }));
  const document = { $schema, $id: meta.id, title: meta.title, ...rest };
  writeFileSync(fileURLToPath(new URL(name, out)), `${JSON.stringify(document, null, 2)}\n`);
}

const { clusterFileSchema } = await source('cluster-file/cluster-schema');
const { withShortForms } = await source('cluster-file/short-forms');
const { specDefinitions, specFileJsonSchema } = await source('specs/file/editor-schema');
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
const { documentSchema } = await source('report/document-schema');
write('document.schema.json', documentSchema, {
  io: 'output',
  id: 'aisbf-check/schema/document.json',
  title: 'What aisbf-check diagnose, gate and judge print with --json',
});

const { alertSchema } = await source('alerts/alert-schema', 'nightly');
write('alert.schema.json', alertSchema, {
  of: 'nightly',
  io: 'output',
  id: 'aisbf-check-nightly/schema/alert.json',
  title: 'What the webhook of notify: gets',
});

const { fleetFileSchema } = await source('fleet/fleet-file-schema', 'nightly');
const { sharedLeaves } = await source('cluster-file/configuration-file');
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
const { fleetDocumentSchema } = await source('fleet/fleet-document-schema', 'nightly');
write('fleet-document.schema.json', fleetDocumentSchema, {
  of: 'nightly',
  io: 'output',
  id: 'aisbf-check-nightly/schema/fleet-document.json',
  title: 'What aisbf-check fleet prints with --json',
});
