// `npm run update -- surface [CHECKOUT]`: stores what a built checkout offers to users in fixtures/released/COMMIT, where tests hold later versions to it.
import { execFileSync } from 'node:child_process';
import { resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { createJiti } from 'jiti';

const root = fileURLToPath(new URL('..', import.meta.url));
const checkout = resolve(process.argv[2] ?? root);
const commit = execFileSync('git', ['rev-parse', '--short=7', 'HEAD'], { cwd: checkout, encoding: 'utf8' }).trim();
const folder = `fixtures/released/${commit}/surface`;
const { writeSurface } = await createJiti(import.meta.url).import('../tests/package/compatibility/surface/write-surface.ts');
writeSurface(checkout, resolve(root, folder));
console.log(`${folder} holds the public surface of ${commit}.`);
