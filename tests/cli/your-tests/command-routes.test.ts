import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { afterAll, expect, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { inWorkspace } from '../../lab/in-workspace.js';
import { aWorkspace } from '../command-line.js';

// The cluster file declares Redis, but no route and no spec. So the cache can be tested only on a route of the command.

const [lab, workspace] = await Promise.all([startLab({ nodes: 3, engine: 'native' }), aWorkspace(inWorkspace)]);
afterAll(() => Promise.all([lab.stop(), workspace[Symbol.asyncDispose]()]));
await workspace.write('aisbf-check.yaml', stringify(pick(parse(lab.clusterFile), ['nodes', 'entry', 'identities', 'redis'])));

const COMMAND = ['--', process.execPath, join(import.meta.dirname, 'application.mjs'), 'hello', 'unknown'];
const run = (...words: readonly string[]) => workspace.runWith({ ...lab.env, ROUTE: 'rotation/chat-quick' }, ...words);
const gate = (...options: readonly string[]) =>
  run('gate', ...options, '--allow', 'spends', '--identity', 'admin', '--record', 'run.ndjson', ...COMMAND);

test('a whole gate tests the cache on the route that served the command, and not on one that does not exist', async () => {
  const { exitCode, stdout, stderr } = await gate('--all');
  expect(exitCode, stdout + stderr).toBe(0);
  expect(stdout).toMatch(/shared-cache +✓ +✓ +✓/);
  expect(stderr).not.toContain('the cause is not proven yet');
  const plans = (await readFile(join(workspace.folder, 'run.ndjson'), 'utf8')).split('\n').filter((line) => line.includes('"planned"'));
  expect(JSON.parse(plans.at(-1) ?? '')).toMatchObject({ commandRoutes: [{ model: 'rotation/chat-quick', identities: ['admin'] }] });
  expect(await run('judge', 'run.ndjson')).toMatchObject({ exitCode: 0 });
});

test('a fault that only a check sees on that route is found, reproduced, and verified after its repair', async () => {
  await lab.inject('node-other-prefix', { on: 'aisbf-2' });
  const found = { exitCode: 1, stdout: expect.stringContaining('aisbf-2 does not use the shared response cache') };
  expect(await gate('--quick')).toMatchObject(found);
  expect(await run('judge', 'run.ndjson')).toMatchObject(found);
  expect(await run('export', 'run.ndjson', '--out', 'export.ndjson')).toMatchObject({ exitCode: 0 });
  expect(await run('judge', 'export.ndjson')).toMatchObject(found);
  expect((await run('reproduce', 'run.ndjson', '--engine', 'native', '--out', 'repro')).stdout).toMatch(/^REPRODUCED .*node-other-prefix/);

  const replay = ['replay', 'run.ndjson', '--allow', 'spends'];
  expect(await run(...replay, ...COMMAND)).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('STILL FAILS') });
  expect(await run(...replay)).toMatchObject({ exitCode: 1 });
  await lab.reset();
  expect(await run(...replay, ...COMMAND)).toMatchObject({ exitCode: 0 });
});
