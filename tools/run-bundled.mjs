import { existsSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { rolldown } from 'rolldown';
import { generate } from '../scripts/generate.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));

/**
 * Bundles cli.ts and worker.ts of a tool with the sources that they use, and runs it. So it tells what the sources say, whatever was built last.
 * @param below the package that the bundle belongs to: from there it finds other packages and their files
 */
export async function runBundled(tool, below = '.') {
  generate();
  const cache = join(root, below, 'node_modules', '.cache');
  mkdirSync(cache, { recursive: true });
  const folder = mkdtempSync(join(cache, `${tool}-`));
  try {
    const entry = (name) => join(root, 'tools', tool, `${name}.ts`);
    const bundle = await rolldown({
      input: { cli: entry('cli'), ...(existsSync(entry('worker')) && { worker: entry('worker') }) },
      platform: 'node',
      tsconfig: join(root, 'tsconfig.json'),
      transform: { target: 'node20' },
      external: ['testcontainers', 'jsonc-parser'],
      checks: { ineffectiveDynamicImport: false },
    });
    await bundle.write({ dir: folder, format: 'esm', entryFileNames: '[name].js' });
    await bundle.close();
    const { main } = await import(pathToFileURL(join(folder, 'cli.js')).href);
    process.exitCode = await main(process.argv.slice(2), root);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
  // Node 20 may spin for ever while it takes down what a lab in this process left behind.
  await Promise.all([process.stdout, process.stderr].map((stream) => new Promise((resolve) => stream.write('', resolve))));
  process.exit();
}
