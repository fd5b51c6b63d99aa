import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { dirname, join, relative, sep } from 'node:path';
import { messageOf } from '../../record/record-error.js';
import { shortPath } from '../output/short-path.js';
import { UsageError } from '../process/exit-codes.js';
import type { Io } from '../process/io.js';

const CONFIG = 'vitest.config.ts';
const CONFIG_NAMES = ['vitest', 'vite'].flatMap((tool) =>
  ['ts', 'mts', 'cts', 'js', 'mjs', 'cjs'].map((ending) => `${tool}.config.${ending}`),
);
const FIRST_LINE = "import { aisbfCheck } from 'aisbf-check/vitest';";
const SPENDS_HINT = "// Add allow: ['spends'] to run the chats, which sends completions.";

/** Returns true if the project has a Vitest or Vite configuration that `init` did not write. A new one would replace it or hide it. */
const hasOtherConfig = (cwd: string): boolean =>
  CONFIG_NAMES.filter((name) => existsSync(join(cwd, name))).some(
    (name) => name !== CONFIG || !readFileSync(join(cwd, name), 'utf8').startsWith(FIRST_LINE),
  );

/** Returns the file that makes Vitest run the specs: a configuration with the plugin, or a test file if a configuration already exists. */
export const suitePath = (clusterFile: string, cwd: string): string =>
  hasOtherConfig(cwd) ? join(dirname(clusterFile), 'cluster.test.ts') : join(cwd, CONFIG);

const configText = (cluster: string): string => `${FIRST_LINE}
import { defineConfig } from 'vitest/config';

// Each spec file is a test file. The built-in checks run beside the specs, so that a finding can name the cause of a failure.
${SPENDS_HINT}
export default defineConfig({ plugins: [aisbfCheck({ ${cluster}checks: 'all' })] });
`;

const testText = (cluster: string): string => `import { clusterTests } from 'aisbf-check/vitest';

${SPENDS_HINT}
await clusterTests({ ${cluster}names: 'sentence' });
`;

/**
 * Writes the file for `init --suite`, which runs the cluster's specs as Vitest tests. The suite only reads until its owner allows more.
 * @throws {UsageError} if the file cannot be written
 */
export async function writeSuite(clusterFile: string, io: Io): Promise<void> {
  const file = relative(io.cwd, clusterFile).replaceAll(sep, '/');
  // The default file is not named, so that a lab can substitute its own cluster file.
  const cluster = file === 'aisbf-check.yaml' ? '' : `cluster: ${JSON.stringify(file)}, `;
  const path = suitePath(clusterFile, io.cwd);
  const isConfig = path.endsWith(CONFIG);
  const name = shortPath(path, io.cwd);
  try {
    await writeFile(path, isConfig ? configText(cluster) : testText(cluster));
  } catch (cause) {
    throw new UsageError(`Failed to write ${name}: ${messageOf(cause)}. Please make its folder writable.`, { cause });
  }
  const note = isConfig ? '' : ', and left your Vitest configuration as it is';
  io.stderr.write(`Wrote ${name}${note}. Run it with: npx vitest run\n`);
}
