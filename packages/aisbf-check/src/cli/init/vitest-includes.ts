import { execFile } from 'node:child_process';
import { dirname, join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { promisify, stripVTControlCharacters } from 'node:util';
import { noop } from 'es-toolkit';
import type { Io } from '../process/io.js';
import { resolveFrom } from '../registry/not-installed.js';

const LIST_TIMEOUT_MS = 120_000;
const PROJECT_LABEL = /^\[.*?\] /;

/** Asks the project's Vitest whether it runs a file, because its configuration is a program. Returns undefined if Vitest cannot say. */
export async function vitestIncludes(file: string, { cwd, env }: Io): Promise<boolean | undefined> {
  const manifest = resolveFrom('vitest/package.json', [pathToFileURL(join(cwd, 'package.json')).href]);
  if (manifest === undefined) return undefined;
  const words = [join(dirname(manifest), 'vitest.mjs'), 'list', file, '--filesOnly'];
  const listed = await promisify(execFile)(process.execPath, words, { cwd, env, timeout: LIST_TIMEOUT_MS }).catch(noop);
  if (!listed) return undefined;
  const lines = stripVTControlCharacters(listed.stdout).split(/\r?\n/);
  return lines.some((line) => resolve(cwd, line.replace(PROJECT_LABEL, '')) === resolve(cwd, file));
}
