import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { bundle } from './bundle.js';
import { keepReachable } from './declarations.js';
import { ENTRIES_BY_FOLDER } from './entries.js';
import { writeForwardingModules } from './forwarding.js';
import { root } from './manifest.js';

/** A type check would take two thirds of the time, so it is left to `npm run check`. Threads would repeat each other's work. */
function writeDeclarations(folder: string): void {
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const options = ['-p', join(folder, 'tsconfig.build.json'), '--noCheck', '--emitDeclarationOnly', '--singleThreaded'];
  const { status } = spawnSync(process.execPath, [tsc, ...options], { stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error(`Failed to build ${folder}: tsc ended with an error, see above. Please correct the sources.`);
}

// The demo installs no development packages, such as knip, and needs no declarations.
const hasTypes = existsSync(join(root, 'node_modules', 'knip'));

for (const name of Object.keys(ENTRIES_BY_FOLDER)) rmSync(join(root, 'packages', name, 'dist'), { recursive: true, force: true });
for (const [name, entries] of Object.entries(ENTRIES_BY_FOLDER)) {
  const folder = join(root, 'packages', name);
  if (hasTypes) {
    writeDeclarations(folder);
    keepReachable(join(folder, 'dist'), Object.values(entries));
  }
  await bundle(folder, entries);
}
writeForwardingModules(join(root, 'packages', 'aisbf-check', 'dist'));
