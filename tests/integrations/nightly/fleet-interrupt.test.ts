import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';
import { aWorkspace, inChildProcess } from '../../cli/command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';

const tool = join(import.meta.dirname, '../../../packages/aisbf-check/bin/aisbf-check.js');

it('Ctrl-C stops the running cluster, starts no other, and still prints the table', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await using silent = await startTinyNode({ silentOn: '/api/models' });
  for (const name of ['first', 'second'])
    await workspace.write(`${name}.yaml`, tinyClusterFile([silent]).replace('name: tiny', `name: ${name}`));
  await workspace.write('fleet.yaml', 'clusters: [first.yaml, second.yaml]\n');
  const child = execa(process.execPath, [tool, 'fleet', 'fleet.yaml', '--jobs', '1'], {
    cwd: workspace.folder,
    env: { TINY_TOKEN },
    reject: false,
  });
  await expect.poll(() => silent.requests).toContain('GET /api/models');
  child.kill('SIGINT');
  const { exitCode, stdout } = await child;
  expect(exitCode).not.toBe(0);
  expect(stdout).toMatch(/^ +first +(?:FAIL|INCONCLUSIVE) /m);
  expect(stdout).toMatch(/^ +second +NOT RUN .*interrupted before it began$/m);
});

it('reports a killed process as a row of the table', async () => {
  await using workspace = await aWorkspace(inChildProcess);
  await using node = await startTinyNode();
  await workspace.write('well/aisbf-check.yaml', tinyClusterFile([node]));
  await workspace.write('killed/aisbf-check.yaml', tinyClusterFile([node]).replace('name: tiny', 'name: killed'));
  await workspace.write('killed/checks/kill.ts', "process.kill(process.pid, 'SIGKILL');\n");
  await workspace.write('fleet.yaml', 'clusters: ["*/aisbf-check.yaml"]\n');
  const { exitCode, stdout } = await workspace.run('fleet', 'fleet.yaml', '--check', 'node-health');
  expect(exitCode).toBe(2);
  expect(stdout).toMatch(/^ +killed +NOT RUN .*its process ended with SIGKILL$/m);
  expect(stdout).toMatch(/^ +tiny +PASS\b/m);
});
