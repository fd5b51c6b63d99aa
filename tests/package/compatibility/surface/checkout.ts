import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';

/** An entry point of a package. For aisbf-check, `checks` is `aisbf-check/checks` and `index` is the package itself. */
export interface Entry {
  readonly name: string;
  readonly types: string;
  readonly code: string;
}

export interface Package {
  readonly name: string;
  readonly folder: string;
  readonly entries: readonly Entry[];
  /** Command line programs, by name. */
  readonly programs: Readonly<Record<string, string>>;
}

interface Manifest {
  readonly name: string;
  readonly exports?: Readonly<Record<string, string | { readonly types: string; readonly default: string }>>;
  readonly bin?: Readonly<Record<string, string>>;
}

/** These subpaths of aisbf-check only re-export another package, whose own entries are recorded. */
const FORWARDED = /^\.\/(lab|fake)(\/|$)/;

const manifestOf = (folder: string): Manifest => JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'));

function packageIn(folder: string): Package {
  const { name, exports = {}, bin = {} } = manifestOf(folder);
  const entries = Object.entries(exports).flatMap(([path, target]) =>
    typeof target === 'string' || FORWARDED.test(path)
      ? []
      : [{ name: path === '.' ? 'index' : path.slice(2), types: join(folder, target.types), code: join(folder, target.default) }],
  );
  const programs = Object.fromEntries(Object.entries(bin).map(([program, file]) => [program, join(folder, file)]));
  return { name, folder, entries, programs };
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
