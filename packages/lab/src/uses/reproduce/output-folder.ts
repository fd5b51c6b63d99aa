import { readdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { basename, join, resolve } from 'node:path';
import { RECORDS_FOLDER } from 'aisbf-check/commands';
import { attempt } from 'es-toolkit';
import { LabUsageError } from '../../support/errors.js';

// People edit and commit what `reproduce` has written, so it replaces no file. Some file systems ignore the case of a name.

const FILES_WITH_CONFIG = /^(regression\.(test\.ts|config\.mjs|json|yaml)|request-\d+\.\w+)$/i;
const FILES_WITHOUT_CONFIG = /^(repro\.(test\.ts|config\.mjs)|lab\.json|compose\.yaml|README\.md|body-\d+\.\w+)$/i;

interface FolderOptions {
  readonly cwd: string;
  readonly out?: string;
  readonly config?: readonly string[];
}

/**
 * Returns a folder that has none of the files that `reproduce` may write. Call it before the search, which takes minutes.
 * @throws {LabUsageError} if the folder of `--out` has one
 */
export function outputFolder(recordPath: string, { cwd, out, config }: FolderOptions, log: (line: string) => void): string {
  const written = config === undefined ? FILES_WITHOUT_CONFIG : FILES_WITH_CONFIG;
  const takenIn = (folder: string): string | undefined =>
    attempt(() => readdirSync(resolve(cwd, folder)))[1]?.find((name) => written.test(name));
  const usual = out ?? join(RECORDS_FOLDER, `reproduce-${basename(recordPath).replace(/\.ndjson$/, '')}`);
  const taken = takenIn(usual);
  if (taken === undefined) return usual;
  if (out !== undefined)
    throw new LabUsageError(
      `Failed to write the test to ${out}: ${taken} exists there, and reproduce replaces no file. Please name a new folder (--out DIR).`,
    );
  let number = 2;
  while (takenIn(`${usual}-${number}`) !== undefined) number += 1;
  log(`${join(usual, taken)} exists, so a new test goes to ${usual}-${number}.`);
  return `${usual}-${number}`;
}

/** Fails instead of replacing a file that has appeared during the search. */
export const writeNewFile = (path: string, text: string): Promise<void> => writeFile(path, text, { flag: 'wx' });
