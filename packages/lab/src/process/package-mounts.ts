import { createRequire } from 'node:module';
import path from 'node:path';
import { releasesFolder } from 'fake-aisbf/releases';
import { fakeFolder } from './package-files.js';

/** The outermost `node_modules` with the fake node's dependencies. An inner one would lack the links by which pnpm connects them. */
function packagesFolder(root: string): string {
  const file = createRequire(path.join(root, 'package.json')).resolve('node-sqlite3-wasm');
  const marker = `${path.sep}node_modules${path.sep}`;
  return file.slice(0, file.indexOf(marker) + marker.length - 1);
}

/** Returns the host folders that a container needs to run a fake node. They are mounted at the same paths, so no path needs translating. */
export function packageMounts(): readonly string[] {
  const root = fakeFolder();
  const folders = [packagesFolder(root), root, releasesFolder()];
  return folders.filter((folder) => !folders.some((other) => folder.startsWith(`${other}${path.sep}`)));
}
