import { existsSync } from 'node:fs';
import { enableCompileCache } from 'node:module';
import { setFlagsFromString } from 'node:v8';

// Collecting garbage earlier saves a large run a quarter of its memory. A later V8 may not know this flag, and would print an error.
if (process.versions.node.startsWith('26.')) setFlagsFromString('--heap-growing-percent=60');
// Compiling the code takes a quarter of every start, so the result is kept in the folder of temporary files.
enableCompileCache();

/** Whatever was written before is out, or nobody is there to take it. */
const written = (stream) => new Promise((resolve) => (stream.writable ? stream.write('', () => resolve()) : resolve()));

const main = new URL('../dist/cli/main.js', import.meta.url);
if (existsSync(main)) {
  const { main: run } = await import(main.href);
  const code = await run(process.argv.slice(2));
  // A lab in this process may have left handles that would keep it alive.
  await Promise.all([process.stdout, process.stderr].map(written));
  process.exit(code);
} else {
  process.stderr.write('Failed to start aisbf-check: it is not built (dist/cli/main.js is missing). Please run `npm run setup`.\n');
  process.exitCode = 70;
}
