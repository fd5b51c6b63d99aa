import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { findUpSync } from 'find-up-simple';

function findInParentFolders(name: string): string {
  const file = findUpSync(name, { cwd: import.meta.dirname });
  if (file === undefined)
    throw new Error(`Failed to find ${name}: it is in no folder above ${import.meta.dirname}. Please reinstall the package.`);
  return file;
}

/** Returns the folder with this package's package.json and schemas. It works from `src`, from `dist` and from the bundle. */
export const packageFolder = (): string => dirname(findInParentFolders('package.json'));

/** Returns the `docs` folder, which is at the root of the repository, or inside this package once it is installed. */
export const docsFolder = (): string => dirname(findInParentFolders(join('docs', 'how-it-works.md')));

/**
 * Returns the path of each check's documentation page, by check id.
 * In the repository, a page is the README beside the check's code. In an installed package, the pages are in `docs/checks`.
 */
export function checkPages(): ReadonlyMap<string, string> {
  const sourceFolder = join(packageFolder(), 'src', 'checks');
  const isRepository = existsSync(sourceFolder);
  const folder = isRepository ? sourceFolder : join(docsFolder(), 'checks');
  const pagePattern = isRepository ? /([a-z-]+)[\\/]README\.md$/ : /^([a-z-]+)\.md$/;
  const pages = new Map<string, string>();
  for (const name of readdirSync(folder, { recursive: true, encoding: 'utf8' })) {
    const checkId = pagePattern.exec(name)?.[1];
    if (checkId !== undefined) pages.set(checkId, join(folder, name));
  }
  return new Map([...pages].sort(([a], [b]) => a.localeCompare(b, 'en')));
}

interface Manifest {
  readonly name: string;
  readonly version: string;
  readonly engines: { readonly node: string };
  /** These pin the versions of the optional packages that this tool was tested with. */
  readonly devDependencies: Readonly<Record<string, string>>;
}

/** The file is our own, so a shallow check is enough. Validating it with a schema would add 30 ms to every start. */
const isManifest = (json: unknown): json is Manifest =>
  typeof json === 'object' && json !== null && ['name', 'version', 'engines', 'devDependencies'].every((key) => key in json);

export function packageInfo(): Manifest {
  const file = join(packageFolder(), 'package.json');
  const manifest: unknown = JSON.parse(readFileSync(file, 'utf8'));
  if (isManifest(manifest)) return manifest;
  throw new Error(`Failed to read ${file}: it lacks fields that the package.json of aisbf-check has. Please reinstall the package.`);
}
