import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

export interface Package {
  readonly name: string;
  readonly folder: string;
  /** Command line programs, by name. */
  readonly programs: Readonly<Record<string, string>>;
}

interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, unknown>>;
  readonly bin?: Readonly<Record<string, string>>;
}

const manifestOf = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

function packageIn(folder: string): Package {
  const { name, bin = {} } = manifestOf(folder);
  const programs = Object.fromEntries(Object.entries(bin).map(([program, file]) => [program, join(folder, file)]));
  return { name, folder, programs };
}

/** Returns the packages of a built checkout. */
export function packagesOf(checkout: string): readonly Package[] {
  const folder = join(checkout, 'packages');
  return readdirSync(folder)
    .map((name) => packageIn(join(folder, name)))
    .sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** Returns what users can import, keyed by the manifest's folder. An install from git uses the manifest of the root. */
export function subpathsOf(checkout: string): Readonly<Record<string, readonly string[]>> {
  const folders = ['.', ...readdirSync(join(checkout, 'packages')).map((name) => `packages/${name}`)];
  return Object.fromEntries(folders.map((folder) => [folder, Object.keys(manifestOf(join(checkout, folder)).exports ?? {}).sort()]));
}

export const chartOf = (checkout: string): string => join(checkout, 'deploy/helm/aisbf-check');

/** Returns the path of the `aisbf-check` executable in a checkout. */
export function programOf(checkout: string): string {
  const file = packagesOf(checkout).flatMap(({ programs }) => programs['aisbf-check'] ?? [])[0];
  if (file === undefined)
    throw new Error(`Failed to find aisbf-check in ${checkout}: no package has it in bin. Please name a checkout of it.`);
  return file;
}
