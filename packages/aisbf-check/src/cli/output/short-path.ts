import { relative } from 'node:path';

/** Returns the path relative to `cwd` if it is inside that folder, otherwise unchanged. */
export function shortPath(path: string, cwd: string): string {
  const short = relative(cwd, path);
  return short.startsWith('..') ? path : short;
}
