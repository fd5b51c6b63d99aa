import { relative } from 'node:path';
import { withForwardSlashes } from '../../model/paths.js';

export function shortPath(path: string, cwd: string): string {
  const short = relative(cwd, path);
  return withForwardSlashes(short.startsWith('..') ? path : short);
}
