import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { globSync, isDynamicPattern } from 'tinyglobby';

/** A folder may hold JSON Schemas and uploads beside the specs, so only its YAML files count. */
const YAML_FILES = '**/*.{yaml,yml,YAML,YML}';

function kindOf(path: string): 'folder' | 'file' | undefined {
  try {
    return statSync(path).isDirectory() ? 'folder' : 'file';
  } catch {
    // The path may be a glob. If the glob matches nothing either, the caller reports that.
    return undefined;
  }
}

/** Resolves one entry of the cluster file's `specs` key (a folder, file or glob) to absolute file paths, in alphabetical order. */
export function filesOfEntry(entry: string, folder: string): readonly string[] {
  const pattern = entry.replaceAll('\\', '/');
  const path = resolve(folder, pattern);
  const kind = kindOf(path);
  if (kind === 'file') return [path];
  if (kind === undefined && !isDynamicPattern(pattern)) return [];
  const options = { absolute: true, expandDirectories: false, ignore: ['**/node_modules/**'] };
  const found = kind === 'folder' ? globSync(YAML_FILES, { ...options, cwd: path }) : globSync(pattern, { ...options, cwd: folder });
  // The glob returns forward slashes on every system, so the files are sorted before they get the system's separator.
  return found
    .filter((file) => /\.(ya?ml|json)$/i.test(file))
    .sort()
    .map((file) => resolve(file));
}
