import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { aWorkspace } from './command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from './tiny-node.js';

test('-o short prints at most 12 lines, with the cause first and no secret, and judge prints the same', async () => {
  await using place = await aWorkspace();
  await using one = await startTinyNode();
  await using two = await startTinyNode();
  await using three = await startTinyNode({ models: false });
  await place.write('aisbf-check.yaml', tinyClusterFile([one, two, three]));
  const ran = await place.run('diagnose', '-o', 'short', '--record', 'run.ndjson');
  const lines = ran.stdout.trimEnd().split('\n');
  expect(ran.exitCode).toBe(1);
  expect(lines.length).toBeLessThanOrEqual(12);
  expect(lines[0]).toMatch(/^(ERROR|CRITICAL) .*n3/);
  expect(ran.stdout).not.toContain(TINY_TOKEN);
  expect((await place.run('judge', 'run.ndjson', '-o', 'short')).stdout).toBe(ran.stdout);
  expect(await place.run('judge', 'run.ndjson', '-o', 'short', '--json')).toMatchObject({ exitCode: 64, stdout: '' });
});

test('judge reports a truncated record in its first line', async () => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  await place.write('aisbf-check.yaml', tinyClusterFile([node]));
  await place.run('diagnose', '--record', 'run.ndjson');
  const path = join(place.folder, 'run.ndjson');
  const lines = (await readFile(path, 'utf8')).trimEnd().split('\n');
  const after = lines.findIndex((line) => line.startsWith('{"type":"planned"')) + 1;
  expect(after).toBeGreaterThan(0);
  // A killed run leaves a partial last line and no end event.
  await writeFile(path, `${lines.slice(0, after).join('\n')}\n${lines[after]?.slice(0, 40)}`);
  const ran = await place.run('judge', 'run.ndjson');
  expect(ran.stdout.split('\n')[0]).toMatch(/^TRUNCATED {2}The run record is incomplete: the run was killed\. \d+ of \d+ tests have/);
  expect(JSON.parse((await place.run('judge', 'run.ndjson', '--json')).stdout)).toMatchObject({ truncated: true });
});
