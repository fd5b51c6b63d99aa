import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { attempt } from 'es-toolkit';
import type { Io } from '../process/io.js';
import { shortPath } from './short-path.js';

const BEGINNING_BYTES = 4096;

function beginningOf(path: string): string {
  const buffer = Buffer.alloc(BEGINNING_BYTES);
  const descriptor = openSync(path, 'r');
  try {
    return buffer.toString('utf8', 0, readSync(descriptor, buffer));
  } finally {
    closeSync(descriptor);
  }
}

/** Nothing is lost with an empty file or a device. A file that cannot be read is not known to be ours. */
function isForeign(path: string, signature: RegExp): boolean {
  const [, stats] = attempt(() => statSync(path));
  if (!stats?.isFile() || stats.size === 0) return false;
  const [, beginning] = attempt(() => beginningOf(path));
  return !signature.test(beginning ?? '');
}

/**
 * Returns the path for a report whose file the user has not named. Other tools use the same default names, so the report gets another name
 * if it would replace a file that we did not write. A line on stderr then says so.
 * @param signature matches the beginning of such a report
 */
export function freeReportPath(usual: string, signature: RegExp, { cwd, stderr }: Pick<Io, 'cwd' | 'stderr'>): string {
  let path = usual;
  while (isForeign(resolve(cwd, path), signature)) path = join(dirname(path), `aisbf-check-${basename(path)}`);
  const [from, to] = [usual, path].map((file) => shortPath(resolve(cwd, file), cwd));
  if (path !== usual) stderr.write(`${from} is not a report of aisbf-check, so ours goes to ${to}.\n`);
  return path;
}
