import { createRequire } from 'node:module';
import path from 'node:path';
import { releasesFolder } from 'fake-aisbf/releases';
import { fakeAisbfPackageFolder } from './package-files.js';

/**
 * Returns the `node_modules` folder that holds the fake node's dependencies. It is found from the path of one dependency.
 * With pnpm, that path contains `node_modules` twice. The outer folder is returned, because only it contains pnpm's symlinks.
 */
function nodeModulesFolder(packageFolder: string): string {
  const dependencyPath = createRequire(path.join(packageFolder, 'package.json')).resolve('node-sqlite3-wasm');
  const marker = `${path.sep}node_modules${path.sep}`;
  const trailingSeparatorAt = dependencyPath.indexOf(marker) + marker.length - 1;
  return dependencyPath.slice(0, trailingSeparatorAt);
}

/** Returns the host folders that a container needs to run a fake node. They are mounted at the same paths, so no path needs translating. */
export function packageMounts(): readonly string[] {
  const packageFolder = fakeAisbfPackageFolder();
  const folders = [nodeModulesFolder(packageFolder), packageFolder, releasesFolder()];
  const isInsideAnother = (folder: string): boolean => folders.some((other) => folder.startsWith(`${other}${path.sep}`));
  return folders.filter((folder) => !isInsideAnother(folder));
}

/** Returns the least that must be copied into a container to run a fake node. SQLite is its only dependency that is not bundled. */
export function fakeNodeFiles(): readonly { readonly path: string; readonly at?: string }[] {
  const packageFolder = fakeAisbfPackageFolder();
  const manifest = path.join(packageFolder, 'package.json');
  const sqliteFolder = path.dirname(createRequire(manifest).resolve('node-sqlite3-wasm/package.json'));
  return [
    { path: manifest },
    { path: path.join(packageFolder, 'dist') },
    { path: releasesFolder() },
    { path: sqliteFolder, at: '/node_modules/node-sqlite3-wasm' },
  ];
}
