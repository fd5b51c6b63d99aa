import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { globSync } from 'tinyglobby';
import { expect, onTestFinished, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const released = join(root, 'fixtures/released');

/** Copies what a release's `reproduce` wrote into a new project that has today's packages. */
async function projectOf(writtenTest: string) {
  const [commit = '', written = '', folder = ''] = writtenTest.split('/');
  const cwd = await mkdtemp(join(tmpdir(), 'aisbf-check-written-'));
  onTestFinished(() => rm(cwd, { recursive: true, force: true }));
  await cp(join(released, commit, written), cwd, { recursive: true });
  await symlink(join(root, 'node_modules'), join(cwd, 'node_modules'));
  await writeFile(join(cwd, 'package.json'), '{ "type": "module" }');
  // Vitest would transform linked packages, which it does not do with installed ones.
  await writeFile(join(cwd, 'vitest.config.mjs'), 'export default { test: { server: { deps: { external: [/dist/] } } } };');
  const args = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', '--no-cache', folder];
  return { cwd, runVitest: () => execa(process.execPath, args, { cwd, env: { NO_COLOR: '1' }, reject: false, all: true }) };
}

const PASSED = { exitCode: 0, all: expect.stringContaining('Tests  1 passed') };

test.each(globSync('*/written/*/repro.test.ts', { cwd: released }))('%s passes', async (file) => {
  const { runVitest } = await projectOf(file);
  expect(await runVitest()).toMatchObject(PASSED);
});

test.each(globSync('*/written/*/regression.test.ts', { cwd: released }))('%s fails until the files are repaired', async (file) => {
  const { cwd, runVitest } = await projectOf(file);
  expect(await runVitest()).toMatchObject({ exitCode: 1, all: expect.stringContaining('No idea.') });

  const rotations = join(cwd, 'aisbf/rotations.json');
  await writeFile(rotations, (await readFile(rotations, 'utf8')).replace('"weight": 5', '"weight": 50'));
  expect(await runVitest()).toMatchObject(PASSED);
});
