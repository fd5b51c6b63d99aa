import { existsSync } from 'node:fs';
import { join } from 'node:path';

const root = join(import.meta.dirname, '../../..');
const testDeps = join(root, 'tools/test-deps');

export interface VitestVersion {
  readonly major: number;
  readonly folder: string;
  /** The Node.js program that runs it. */
  readonly node: string;
}

export const OWN_VITEST: VitestVersion = { major: 4, folder: join(root, 'node_modules/vitest'), node: process.execPath };

/** `npm run setup` installs the oldest and the newest one, at the paths of the lock file of tools/test-deps. */
export const VITEST_VERSIONS: readonly VitestVersion[] = [
  { major: 3, folder: join(testDeps, 'vitest-oldest/node_modules/vitest'), node: process.execPath },
  OWN_VITEST,
  { major: 5, folder: join(testDeps, 'node_modules/vitest'), node: join(testDeps, 'node_modules/.bin/node') },
];

export const isInstalled = ({ folder, node }: VitestVersion): boolean => existsSync(folder) && existsSync(node);
