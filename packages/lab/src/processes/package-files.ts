import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { findUpSync } from 'find-up-simple';

/** Returns `inPackage` if this code runs from `node_modules`, or else `inRepository`, which may name the repository's npm scripts. */
export const adviceForRepositoryOrPackage = (inRepository: string, inPackage: string): string =>
  /[\\/]node_modules[\\/]/.test(import.meta.dirname) ? inPackage : inRepository;

function requireBuilt(script: string): string {
  if (!existsSync(script)) {
    const remedy = adviceForRepositoryOrPackage('run npm run build', 'reinstall aisbf-check-lab');
    throw new Error(`Failed to find ${script}: the package is not built. Please ${remedy}.`);
  }
  return script;
}

/** Finds the nearest file of that name above this module. The result is the same from `src` and from `dist`. */
function findAbove(name: string): string {
  const file = findUpSync(name, { cwd: import.meta.dirname });
  if (file === undefined)
    throw new Error(`Failed to find ${name}: it is in no folder above ${import.meta.dirname}. Please reinstall aisbf-check-lab.`);
  return file;
}

export const fakeAisbfPackageFolder = (): string => dirname(createRequire(import.meta.url).resolve('fake-aisbf/package.json'));

/**
 * The path of a compiled script of this package, so that child processes run plain JavaScript even when the caller runs from `src`.
 * @param relative path below `dist`, for example `process/watchdog-main.js`
 */
export const labScript = (relative: string): string => requireBuilt(join(dirname(findAbove('package.json')), 'dist', relative));

export const fakeAisbfScriptPath = (relative: string): string => requireBuilt(join(fakeAisbfPackageFolder(), 'dist', relative));

/** Returns the path of a file in the `docker` folder, which is at the repository's root or inside the installed package. */
export const pathInDockerFolder = (...names: string[]): string => join(dirname(findAbove(join('docker', 'compose.yaml'))), ...names);
