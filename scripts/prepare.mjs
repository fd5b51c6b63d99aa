// npm runs it after `npm ci` in a clone, and in a clone of its own when a project installs this repository by its git URL.
import { cpSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { buildOnce } from './build-once.mjs';

const path = (name) => fileURLToPath(new URL(`../${name}`, import.meta.url));

buildOnce();
// Cluster files and fleet files name their schema by its path in the installed package.
for (const name of ['aisbf-check', 'nightly']) cpSync(path(`packages/${name}/schema`), path('schema'), { recursive: true });
await (await import('jiti')).createJiti(import.meta.url).import('../tools/build/git-install.ts');
