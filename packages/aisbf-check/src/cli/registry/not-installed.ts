import { createRequire } from 'node:module';
import { joinAllNames } from '../../diagnose/phrases/suspect-names.js';
import { EXIT } from '../../run/exit-codes.js';

/** The packages of this project. It does not own their names on the npm registry, so `npm install NAME` could fetch a stranger's code. */
const OWN_PACKAGES: readonly string[] = ['aisbf-check', 'aisbf-check-lab', 'aisbf-check-nightly', 'fake-aisbf'];

/** Returns the instruction for installing packages, each given as `NAME` or `NAME@VERSION`. */
export function installCommand(packages: readonly string[]): string {
  const includesOwn = packages.some((nameAndVersion) => OWN_PACKAGES.includes(nameAndVersion.replace(/@.*/, '')));
  return includesOwn
    ? 'npm run pack in a clone of aisbf-check, then the install command that it prints'
    : `npm install --save-dev ${packages.join(' ')}`;
}

/** The error for a command that needs optional packages which are not installed. */
export class NotInstalled extends Error {
  override readonly name = 'NotInstalled';
  readonly exitCode = EXIT.crash;
  /** The command that installs the missing packages. */
  readonly install: string;

  /**
   * @param packages the missing packages, with their supported versions
   * @param companions other packages that must be installed together with the missing ones, so that imports between them resolve
   */
  constructor(command: string, packages: Readonly<Record<string, string>>, companions: Readonly<Record<string, string>> = {}) {
    const missingNames = Object.keys(packages);
    const packagesToInstall = Object.entries({ ...packages, ...companions }).map(([name, version]) => `${name}@${version}`);
    const install = installCommand(packagesToInstall);
    super(
      `Failed to run ${command}: ${joinAllNames(missingNames)} ${missingNames.length === 1 ? 'is' : 'are'} not installed. Please run ${install}`,
    );
    this.install = install;
  }
}

export function resolveFrom(module: string, parentUrls: readonly string[]): string | undefined {
  for (const parentUrl of parentUrls) {
    try {
      return createRequire(parentUrl).resolve(module);
    } catch {
      // The next URL is tried. If none works, the caller tells the user what to install.
    }
  }
  return undefined;
}
