import { createRequire } from 'node:module';
import { inFull } from '../../diagnose/describe/suspect-names.js';
import { EXIT } from '../process/exit-codes.js';

/** These names are not ours on the public registry, so no message may advise installing them by name. */
const OWN_PACKAGES: readonly string[] = ['aisbf-check', 'aisbf-check-lab', 'aisbf-check-nightly', 'fake-aisbf'];

/** How to install packages, each given as `NAME` or `NAME@VERSION`. */
export function installCommand(packages: readonly string[]): string {
  const includesOwn = packages.some((spec) => OWN_PACKAGES.includes(spec.replace(/@.*/, '')));
  return includesOwn
    ? 'npm run pack in a clone of aisbf-check, then the install command that it prints'
    : `npm install --save-dev ${packages.join(' ')}`;
}

/** Packages that a command needs, and that most others do not, are not installed. */
export class NotInstalled extends Error {
  override readonly name = 'NotInstalled';
  readonly exitCode = EXIT.crash;
  /** The command that installs them. */
  readonly install: string;

  /**
   * @param packages the versions of each that fit
   * @param beside packages that must be installed with them to find them
   */
  constructor(command: string, packages: Readonly<Record<string, string>>, beside: Readonly<Record<string, string>> = {}) {
    const names = Object.keys(packages);
    const all = Object.entries({ ...packages, ...beside }).map(([name, version]) => `${name}@${version}`);
    const install = installCommand(all);
    super(`Failed to run ${command}: ${inFull(names)} ${names.length === 1 ? 'is' : 'are'} not installed. Please run: ${install}`);
    this.install = install;
  }
}

/** The file of a module of another package, as modules at these places (file URLs) would load it; undefined where none finds it. */
export function resolveFrom(module: string, places: readonly string[]): string | undefined {
  for (const place of places) {
    try {
      return createRequire(place).resolve(module);
    } catch {
      // Not there; the caller says what to install.
    }
  }
  return undefined;
}
