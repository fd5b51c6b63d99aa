import { existsSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');
const testDeps = join(root, 'tools/test-deps');

export interface VitestVersion {
  readonly major: number;
  readonly folder: string;
}

export const OWN_VITEST: VitestVersion = { major: 5, folder: join(root, 'node_modules/vitest') };

/** `npm run setup` installs the older ones, at the paths of the lock file of tools/test-deps. */
export const VITEST_VERSIONS: readonly VitestVersion[] = [
  { major: 3, folder: join(testDeps, 'node_modules/vitest') },
  { major: 4, folder: join(testDeps, 'vitest-previous/node_modules/vitest') },
  OWN_VITEST,
];

export const isInstalled = ({ folder }: VitestVersion): boolean => existsSync(folder);
