// An install from git gets the root package, with our other packages as `bundleDependencies`. npm would copy their dependencies into it too,
// out of reach of the user's `overrides` and updates. The root declares all of them, so the inner packages must declare none.
import { existsSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { join, sep } from 'node:path';
import { ENTRIES_BY_FOLDER } from './entries.js';
import { readManifest, root } from './manifest.js';

// npm builds a git dependency in a temporary clone below its cache. A developer's clone must stay as it is.
const cache = process.env['npm_config_cache'];
const isTemporaryClone = cache !== undefined && existsSync(cache) && root.startsWith(join(realpathSync(cache), '_cacache') + sep);

if (isTemporaryClone) {
  for (const name of Object.keys(ENTRIES_BY_FOLDER)) {
    const folder = join(root, 'packages', name);
    writeFileSync(join(folder, 'package.json'), JSON.stringify({ ...readManifest(folder), dependencies: {} }, null, 2));
  }
  // npm would read the old dependencies from this index.
  rmSync(join(root, 'node_modules', '.package-lock.json'), { force: true });
}
