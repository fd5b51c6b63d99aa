import { createRequire } from 'node:module';
import path from 'node:path';
import { releasesFolder } from 'fake-aisbf/releases';
import { fakeAisbfPackageFolder } from './package-files.js';

/**
 * Returns the `node_modules` folder that holds the fake node's dependencies, by locating one of them.
 * It takes the outermost such folder, because an inner one would lack the symlinks that pnpm creates.
 */
function packagesFolder(root: string): string {
  const file = createRequire(path.join(root, 'package.json')).resolve('node-sqlite3-wasm');
  const marker = `${path.sep}node_modules${path.sep}`;
  const trailingSeparatorAt = file.indexOf(marker) + marker.length - 1;
  return file.slice(0, trailingSeparatorAt);
}

/** Returns the host folders that a container needs to run a fake node. They are mounted at the same paths, so no path needs translating. */
export function packageMounts(): readonly string[] {
  const root = fakeAisbfPackageFolder();
  const folders = [packagesFolder(root), root, releasesFolder()];
  const isInsideAnother = (folder: string): boolean => folders.some((other) => folder.startsWith(`${other}${path.sep}`));
  return folders.filter((folder) => !isInsideAnother(folder));
}
