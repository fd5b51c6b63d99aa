import process from 'node:process';
import { execa } from 'execa';
import { findBinary } from './find-binary.js';
import { missingStorePrograms, type StoreProgram, unpackedStoresFolder } from './store-programs.js';
import { unpackStores } from './unpack-stores.js';

/** This system has no package manager from which the lab can get programs without root. */
export class NoPackageManager extends Error {}

interface System {
  readonly platform: NodeJS.Platform;
  readonly missing: readonly StoreProgram[];
  /** Returns the path of an installed program. */
  find(name: string): string | undefined;
}

const thisSystem = (): System => ({ platform: process.platform, missing: missingStorePrograms(), find: findBinary });

async function installWithHomebrew(brew: string, formulas: readonly string[]): Promise<void> {
  try {
    await execa(brew, ['install', ...formulas], { stdio: ['ignore', 2, 2], env: { NONINTERACTIVE: '1' } });
  } catch (cause) {
    throw new Error(`Failed to install ${formulas.join(' and ')}: brew ended with an error. Please correct what it names above.`, {
      cause,
    });
  }
}

/**
 * Gets MariaDB and Redis for labs of local processes, if they are missing. It needs no root, asks nothing and starts no service.
 * @throws {NoPackageManager} on systems other than Debian, Ubuntu and macOS with Homebrew
 */
export async function installStores(log: (line: string) => void, { platform, missing, find } = thisSystem()): Promise<void> {
  if (platform === 'win32') throw new NoPackageManager('Failed to set up the lab: it does not run on Windows. Please use WSL.');
  if (missing.length === 0) return;
  const names = [...new Set(missing.map((program) => (program === 'redis-server' ? 'redis' : 'mariadb')))];
  const brew = find('brew');
  if (platform === 'darwin' && brew !== undefined) {
    log(`brew install ${names.join(' ')}`);
    return installWithHomebrew(brew, names);
  }
  if (platform === 'linux' && find('apt-get') !== undefined && find('dpkg-deb') !== undefined) {
    log(`unpacking the system's packages of MariaDB and Redis into ${unpackedStoresFolder()}`);
    return unpackStores(unpackedStoresFolder());
  }
  throw new NoPackageManager(
    `Failed to get ${names.join(' and ')}: there is no ${platform === 'darwin' ? 'Homebrew' : 'apt-get'}. Please install the packages that provide ${missing.join(', ')}.`,
  );
}
