import { existsSync, realpathSync, statSync } from 'node:fs';
import { dirname, isAbsolute, join, relative, resolve, sep } from 'node:path';
import { shellQuote } from '../../model/shell-quote.js';
import { UsageError } from '../../run/exit-codes.js';
import { clusterHere } from '../inputs/local-cluster.js';
import type { Io } from '../process/io.js';

function isWithin(folder: string, path: string): boolean {
  const way = relative(folder, path);
  return !isAbsolute(way) && way.split(sep)[0] !== '..';
}

/** A cluster file reads variables and files, and the checks beside it are code. So somebody else's record must not choose just any file. */
function whyUntrusted(folder: string, recordFolder: string, cwd: string): string | undefined {
  if (folder === cwd) return undefined;
  if (!isWithin(cwd, folder)) return 'is outside the working directory';
  if (isWithin(recordFolder, folder) && !isWithin(recordFolder, cwd)) return 'may have come with the record';
  return existsSync(join(folder, 'checks')) ? 'has a folder of checks, which would be run' : undefined;
}

/**
 * Returns the `--cluster` of the recorded run, if that is a cluster file of this project.
 * @throws {UsageError} if the user must confirm the file
 */
export async function recordedClusterFile(
  file: string | undefined,
  recordPath: string,
  io: Pick<Io, 'env' | 'cwd'>,
): Promise<string | undefined> {
  const { env, cwd } = io;
  if (file === undefined || env['AISBF_CHECK_CLUSTER'] !== undefined || !existsSync(resolve(cwd, file))) return undefined;
  const folderOf = (path: string): string => realpathSync(dirname(resolve(cwd, path)));
  const why = whyUntrusted(folderOf(file), folderOf(recordPath), realpathSync(cwd));
  if (why === undefined && statSync(resolve(cwd, file)).isFile() && (await clusterHere(io, file)) !== undefined) return file;
  throw new UsageError(
    `Failed to replay the record: the file that it names ${why ?? 'is no valid cluster file'}. Please add --cluster ${shellQuote(file)} if you trust that file.`,
  );
}
