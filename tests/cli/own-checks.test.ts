import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import type { Document } from '../../packages/aisbf-check/src/report/document.js';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace, type CommandOutput, type Workspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

const EXAMPLE = readFileSync(new URL('../../docs/examples/checks/no-server-banner.ts', import.meta.url), 'utf8');

const documentOf = ({ stdout }: CommandOutput): Document => documentSchema.parse(JSON.parse(stdout));
const casesOf = (document: Document) => document.checks.find(({ id }) => id === 'no-server-banner')?.cells;

async function prepare(place: Workspace): Promise<AsyncDisposable> {
  const one = await startTinyNode();
  const two = await startTinyNode({ banner: 'uvicorn' });
  await place.write('aisbf-check.yaml', tinyClusterFile([one, two]));
  await place.write('checks/no-server-banner.ts', EXAMPLE);
  return {
    async [Symbol.asyncDispose]() {
      await one[Symbol.asyncDispose]();
      await two[Symbol.asyncDispose]();
    },
  };
}

test.each(['diagnose', 'gate'])('%s runs the TypeScript example without any installed package', async (command) => {
  await using place = await aWorkspace();
  await using _nodes = await prepare(place);
  const ran = await place.run(command, '--json', '--record', 'r.ndjson');
  expect(casesOf(documentOf(ran))).toEqual({ pass: 1, fail: 1, unknown: 0, notEvaluated: 0 });
  const [finding] = documentOf(ran).findings;
  expect(finding).toMatchObject({ culprits: [{ factor: 'node', level: 'n2' }], checks: ['no-server-banner'] });
});

test('judge repeats the results of a custom check, and is inconclusive with a message if its file is missing', async () => {
  await using place = await aWorkspace();
  await using _nodes = await prepare(place);
  const ran = await place.run('diagnose', '--json', '--record', 'r.ndjson');
  const again = await place.run('judge', 'r.ndjson', '--json');
  expect(documentOf(again)).toEqual(documentOf(ran));
  await using elsewhere = await aWorkspace();
  const without = await elsewhere.run('judge', join(place.folder, 'r.ndjson'), '--json');
  expect(casesOf(documentOf(without))).toEqual({ pass: 0, fail: 0, unknown: 2, notEvaluated: 0 });
  expect(without.exitCode).toBe(2);
  expect(without.stderr).toContain('no-server-banner');
  const named = await elsewhere.run('judge', join(place.folder, 'r.ndjson'), '--json', '--cluster', join(place.folder, 'aisbf-check.yaml'));
  expect(documentOf(named).findings).toEqual(documentOf(ran).findings);
});

test('a custom check can be selected, and is suggested for a typo', async () => {
  await using place = await aWorkspace();
  await using _nodes = await prepare(place);
  const only = await place.run('diagnose', '--json', '--check', 'no-server-banner');
  expect(documentOf(only).checks.map(({ id }) => id)).toEqual(['no-server-banner']);
  const near = await place.run('diagnose', '--check', 'no-server-baner');
  expect(near).toMatchObject({ exitCode: 64, stderr: expect.stringContaining('did you mean no-server-banner?') });
});

describe('an invalid check file exits 78 with its name and the reason, and with empty stdout', () => {
  test.each<[string, string, string]>([
    ['broken.ts', 'export const x = {;', 'broken.ts'],
    ['throws.mjs', "throw new Error('no luck today');", 'no luck today'],
    ['missing.ts', "import { nothing } from './nowhere.js';\nexport const x = nothing;", 'nowhere'],
    ['nothing.js', 'const number = 3;', 'it exports no check'],
    ['half.ts', "export const half = { id: 'half', judge: () => undefined };", 'the check half has a bad field ("title" is missing'],
    ['taken.ts', EXAMPLE.replace("id: 'no-server-banner'", "id: 'node-health'"), 'the id node-health is taken by aisbf-check itself'],
    ['twice.ts', EXAMPLE, 'the id no-server-banner is taken by'],
  ])('%s', async (name, text, said) => {
    await using place = await aWorkspace();
    await using _nodes = await prepare(place);
    await place.write(`checks/${name}`, text);
    // All commands share one loader, so one file is enough to test the other commands.
    for (const command of name === 'broken.ts' ? ['diagnose', 'gate', 'doctor'] : ['diagnose']) {
      const ran = await place.run(command, '--json');
      expect(ran, command).toMatchObject({ exitCode: 78, stdout: '' });
      expect(ran.stderr).toContain(`Failed to read the checks in ${join(place.folder, 'checks', name)}: `);
      expect(ran.stderr).toContain(said);
    }
  });
});

test('a check that throws is inconclusive, and the other checks still run', async () => {
  await using place = await aWorkspace();
  await using _nodes = await prepare(place);
  await place.write(
    'checks/no-server-banner.ts',
    EXAMPLE.replace('const banner =', "throw new Error('broken inside');\n    const banner ="),
  );
  const document = documentOf(await place.run('diagnose', '--json'));
  expect(casesOf(document)).toEqual({ pass: 0, fail: 0, unknown: 2, notEvaluated: 0 });
  expect(document.exitCode).toBe(2);
  expect(document.checks.find(({ id }) => id === 'node-health')?.verdict).toBe('pass');
});
