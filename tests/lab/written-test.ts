import { join } from 'node:path';
import { execa } from 'execa';

/** Runs Vitest in a folder whose node_modules is a link to that of the checkout, and returns its output. */
export async function runWrittenTest(folder: string, ...words: readonly string[]): Promise<string> {
  // Vitest loads an installed package as it is, and would take seconds to transform the bundles of these linked ones.
  const env = { NO_COLOR: '1', VITEST_MODULE_DIRECTORIES: 'dist' };
  const vitest = join(folder, 'node_modules/vitest/vitest.mjs');
  return (await execa(process.execPath, [vitest, 'run', ...words], { cwd: folder, env, reject: false, all: true })).all;
}
