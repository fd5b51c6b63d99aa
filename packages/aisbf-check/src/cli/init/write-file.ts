import { existsSync } from 'node:fs';
import { access, constants, rm, writeFile } from 'node:fs/promises';
import { dirname, join, parse } from 'node:path';
import { readConfigurationText } from '../../cluster-file/read-text.js';
import { messageOf } from '../../model/message-of.js';
import { runnable } from '../../model/runnable.js';
import { UsageError } from '../../run/exit-codes.js';
import { shortPath } from '../output/short-path.js';
import type { Io } from '../process/io.js';
import type { InitAnswers } from './answers.js';
import { clusterText } from './cluster-text.js';
import { parseDraft } from './draft-cluster.js';
import { previousAnswers } from './previous-answers.js';
import { relativeSchemaPath } from './schema-path.js';
import { offerApplicationSpecs, specsFolderFor, writeFirstSpec } from './write-specs.js';

/**
 * Call it before the dialog, so that the user's answers are not wasted.
 * @throws {UsageError}
 */
export async function assertCanCreate(path: string, force: boolean, { cwd }: Io): Promise<void> {
  const name = shortPath(path, cwd);
  if (existsSync(path) && !force) {
    throw new UsageError(`Failed to write ${name}: it already exists. Please name another file, or overwrite it with --force.`);
  }
  try {
    await access(existsSync(path) ? path : dirname(path), constants.W_OK);
  } catch (cause) {
    throw new UsageError(`Failed to write ${name}: ${messageOf(cause)}. Please name a file that can be written.`, { cause });
  }
}

/**
 * Validates and writes the cluster file of `init`, with a first spec beside it.
 * @throws {ClusterFileError} if the file would be invalid; nothing is written then
 * @throws {UsageError} if it cannot be written
 */
export async function writeClusterFile(
  path: string,
  answers: InitAnswers,
  { force, suite }: { readonly force?: true; readonly suite?: true },
  io: Io,
): Promise<void> {
  const specsFolder = await specsFolderFor(path);
  const schemaPath = relativeSchemaPath(dirname(path), 'cluster');
  const text = runnable(clusterText(answers, schemaPath, specsFolder, suite));
  // Parsing throws if the text is invalid.
  parseDraft(text, answers, io.env, path);
  if (specsFolder !== undefined) await writeFirstSpec(join(dirname(path), specsFolder), answers, io);
  if (specsFolder !== undefined && suite) await offerApplicationSpecs(join(dirname(path), specsFolder), answers, io);
  try {
    await writeFile(path, text, { flag: force ? 'w' : 'wx' });
  } catch (cause) {
    throw new UsageError(`Failed to write ${shortPath(path, io.cwd)}: ${messageOf(cause)}. Please name a file that can be written.`, {
      cause,
    });
  }
}

export function partialPath(path: string): string {
  const { dir, name, ext } = parse(path);
  return join(dir, `${name}.partial${ext}`);
}

export async function savePartialAnswers(path: string, answers: InitAnswers, io: Io): Promise<string> {
  const text = runnable(clusterText(answers, relativeSchemaPath(dirname(path), 'cluster')));
  const partialFile = partialPath(path);
  try {
    await writeFile(partialFile, text);
    return `What you entered is kept in ${shortPath(partialFile, io.cwd)}, an incomplete cluster file. Run init again to continue, or complete it by hand and rename it.`;
  } catch {
    return `What you entered, as an incomplete cluster file:\n\n${text}`;
  }
}

export async function readPartialAnswers(path: string): Promise<InitAnswers | undefined> {
  const text = await readConfigurationText(partialPath(path)).catch(() => undefined);
  return text === undefined ? undefined : previousAnswers(text);
}

export const removePartialAnswers = (path: string): Promise<void> => rm(partialPath(path), { force: true });
