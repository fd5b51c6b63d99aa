import { existsSync, mkdirSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { relativeSchemaPath } from '../../packages/aisbf-check/src/cli/init/schema-path.js';

const SCHEMA = 'node_modules/aisbf-check/schema/cluster.schema.json';

let workspace: string;
beforeEach(() => {
  workspace = mkdtempSync(join(tmpdir(), 'workspace-'));
});
afterEach(() => rmSync(workspace, { recursive: true }));

/** As with pnpm, node_modules holds a link to a folder that lies elsewhere. */
function installIn(folder: string): void {
  mkdirSync(join(workspace, folder, 'node_modules'), { recursive: true });
  symlinkSync(join(import.meta.dirname, '../../packages/aisbf-check'), join(workspace, folder, 'node_modules/aisbf-check'));
}

test.for([
  ['.', './'],
  ['infra', '../'],
  ['infra/cluster', '../../'],
  ['a/b/c/d/e/f/g', '../../../../../../../'],
] as const)('in the folder %s of a workspace, the schema is named through the link', ([folder, prefix]) => {
  installIn('.');
  expect(relativeSchemaPath(join(workspace, folder), 'cluster')).toBe(prefix + SCHEMA);
});

test('the nearest link counts, and a node_modules without aisbf-check does not', () => {
  installIn('.');
  installIn('infra');
  mkdirSync(join(workspace, 'infra/cluster/node_modules'), { recursive: true });
  expect(relativeSchemaPath(join(workspace, 'infra/cluster'), 'cluster')).toBe(`../${SCHEMA}`);
});

test('without a link, the path leads to the running package', () => {
  expect(existsSync(join(workspace, relativeSchemaPath(workspace, 'specs')))).toBe(true);
});
