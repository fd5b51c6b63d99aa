// Builds what is not built yet. `npm ci`, an install from a git URL (where npm prepares twice), `npm run setup` and `npm run pack` all need a
// build, and often one after the other.
import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { spawnNpm } from './npm.mjs';

const root = fileURLToPath(new URL('..', import.meta.url));
const PACKAGES = ['fake-aisbf', 'aisbf-check', 'lab', 'nightly'];
/** What a build is made of. */
const SOURCES = [
  ...PACKAGES.map((name) => `packages/${name}/src`),
  'fixtures/corpus',
  'releases',
  'scripts/build',
  'tools/build',
  'package.json',
  'tsconfig.json',
];
/** In node_modules, so that it goes when that folder goes. */
const STAMP = join(root, 'node_modules', '.aisbf-check-build');

/** When a file was changed last, or any file below a folder. */
function newest(path) {
  const stat = statSync(path);
  if (!stat.isDirectory()) return stat.mtimeMs;
  const files = readdirSync(path, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  return Math.max(...files.map((file) => statSync(join(file.parentPath, file.name)).mtimeMs));
}

export const hasDevPackages = () => existsSync(join(root, 'node_modules', 'knip'));

/** A build without the development packages lacks the declarations, so it is repeated once they are there. */
const sourcesNow = () => `${Math.max(...SOURCES.map((source) => newest(join(root, source))))} ${hasDevPackages()}`;

const isBuilt = () =>
  existsSync(STAMP) &&
  readFileSync(STAMP, 'utf8') === sourcesNow() &&
  PACKAGES.every((name) => existsSync(join(root, 'packages', name, 'dist', 'chunks')));

/**
 * Runs `npm run build` if the sources changed since the last time. Progress goes to stderr.
 * @param say is told before a build begins
 */
export function buildOnce(say = () => {}) {
  if (isBuilt()) return;
  say();
  const { status } = spawnNpm(['run', '--silent', 'build'], { cwd: root, stdio: ['ignore', 2, 2] });
  if (status !== 0) throw new Error('Failed to build: npm run build ended with an error, see above. Please correct the sources.');
}

// The last step of `npm run build`, which writes some of its own sources.
if (process.argv[1] === fileURLToPath(import.meta.url)) {
  mkdirSync(join(root, 'node_modules'), { recursive: true });
  writeFileSync(STAMP, sourcesNow());
}
