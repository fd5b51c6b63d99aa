import { cp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { pick } from 'es-toolkit';
import { expect, test } from 'vitest';
import { aProject, PLAIN_CONFIG } from '../../integrations/vitest/project.js';

const root = join(import.meta.dirname, '../../..');

/** The example names its files as a user does, from the working directory, so it runs in a process of its own. */
test('the tests of examples/lab pass', async () => {
  const folders = Object.entries(pick(process.env, ['HOME', 'XDG_CACHE_HOME', 'TMPDIR'])).flatMap(([name, value]) =>
    value === undefined ? [] : [[name, value]],
  );
  const project = await aProject({ 'vitest.config.mjs': PLAIN_CONFIG }, { ...Object.fromEntries(folders), LAB_ENGINE: 'native' });
  await cp(join(root, 'examples/lab'), project.folder, { recursive: true });
  for (const name of ['openai', 'msw']) await symlink(join(root, 'node_modules', name), join(project.folder, 'node_modules', name));
  // Vitest's default of 5 s is too short for the test with msw on a machine that runs labs at the same time.
  const { all, exitCode } = await project.vitest('run', '--testTimeout=120000');
  expect(exitCode, all).toBe(0);
  expect(all).toMatch(/Tests +6 passed \(6\)/);
});
