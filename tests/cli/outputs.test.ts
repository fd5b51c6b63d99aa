import { chmod, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { documentSchema } from '../../packages/aisbf-check/src/report/document-schema.js';
import { aWorkspace } from './command-line.js';
import { startTinyNode, tinyClusterFile } from './tiny-node.js';

test.each([
  ['diagnose', '--record', '/proc/x/y'],
  ['diagnose', '--summary', '/proc/x/y.md'],
  ['gate', '--record', '/proc/x/y'],
  ['gate', '--junit', '/proc/x/y.xml'],
  ['gate', '--allure', '/proc/x/y'],
])('%s %s %s exits 73 before any probe, with empty stdout', async (command, option, path) => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([node]));
  const ran = await place.run(command, option, path, '--json');
  expect(ran).toMatchObject({ exitCode: 73, stdout: '' });
  expect(ran.stderr).toMatch(
    new RegExp(
      `^Failed to write (the .+|Allure results to) ${path}: .+ Please name a (file|folder) that can be written \\(${option} (FILE|DIR)\\)\\.$`,
    ),
  );
  expect(node.requests).toEqual([]);
});

test('diagnose continues if the default location of the record is not writable', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([node]));
  // Root may write into any folder, so a file takes the place of the folder.
  await place.write('reports', 'no folder');
  const ran = await place.run('diagnose', '--json');
  expect(documentSchema.parse(JSON.parse(ran.stdout))).toMatchObject({ record: null, exitCode: 0 });
  expect(ran.stderr).toContain('No run record is kept: ');
  expect(ran.exitCode).toBe(0);
});

test('creates the missing folders of an output file', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([node]));
  await mkdir(join(place.folder, 'there'));
  await chmod(join(place.folder, 'there'), 0o700);
  const ran = await place.run('diagnose', '--json', '--record', 'there/below/run.ndjson');
  expect(documentSchema.parse(JSON.parse(ran.stdout)).record).toBe('there/below/run.ndjson');
});
