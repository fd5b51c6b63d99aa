import { readFileSync } from 'node:fs';
import { mkdir, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { aWorkspace } from '../../cli/command-line.js';
import { startTinyNode, TINY_TOKEN, tinyClusterFile } from '../../cli/tiny-node.js';
import { observedBriefly } from '../../support/observed-briefly.js';

const root = join(import.meta.dirname, '../../..');
const folder = join(root, 'examples/nightly');
const read = (name: string): string => readFileSync(join(folder, name), 'utf8');

const gitlab = z.object({ nightly: z.object({ script: z.array(z.string()) }) });

/** The shell command of each scheduler example, without the installation of packages. */
const SCRIPTS: readonly (readonly [string, () => string])[] = [
  ['crontab', () => /^0 3 \* \* \* {2}(.*)$/m.exec(read('crontab'))?.[1] ?? ''],
  ['aisbf-check.service', () => `cd aisbf-check && ${/^ExecStart=(.*)$/m.exec(read('aisbf-check.service'))?.[1]}`],
  ['gitlab-ci.yml', () => `cd aisbf-check && ${gitlab.parse(parse(read('gitlab-ci.yml'))).nightly.script.at(-1)}`],
  ['Jenkinsfile', () => `cd aisbf-check && ${/sh '(npx .*)'/.exec(read('Jenkinsfile'))?.[1]}`],
];

test.each(SCRIPTS)('the command in %s completes a nightly run', async (_name, scriptOf) => {
  await using place = await aWorkspace();
  await using node = await startTinyNode();
  const project = join(place.folder, 'aisbf-check');
  await mkdir(project);
  await symlink(join(root, 'node_modules'), join(project, 'node_modules'));
  await place.write('aisbf-check/aisbf-check.yaml', observedBriefly(tinyClusterFile([node])));
  await place.write('aisbf-check/nightly.env', `TINY_TOKEN=${TINY_TOKEN}\n`);
  const env = { PATH: process.env['PATH'] ?? '', HOME: place.folder, TINY_TOKEN };
  const { exitCode, stdout } = await execa('sh', ['-c', scriptOf()], { cwd: place.folder, env, extendEnv: false, reject: false });
  expect({ exitCode, stdout }).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('tiny') });
  expect(readFileSync(join(project, 'reports', 'report.html'), 'utf8')).toContain('Last 30 days: 1 run');
});

test('systemd accepts the units', async ({ skip }) => {
  await using place = await aWorkspace();
  const units = ['aisbf-check.service', 'aisbf-check.timer'].map((name) => join(folder, name));
  const { code, exitCode, stderr } = await execa('systemd-analyze', ['--user', 'verify', ...units], {
    env: { XDG_RUNTIME_DIR: place.folder },
    reject: false,
  });
  skip(code === 'ENOENT', 'systemd-analyze is not installed');
  expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: '' });
});
