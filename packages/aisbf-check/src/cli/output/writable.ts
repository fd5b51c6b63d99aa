import { closeSync, existsSync, openSync, rmSync } from 'node:fs';
import { dirname } from 'node:path';
import { messageOf } from '../../model/message-of.js';
import { withForwardSlashes } from '../../model/paths.js';
import { makeFolder } from '../../record/make-folder.js';
import { OutputError } from '../../run/exit-codes.js';

/** Returns the error that writing to the path would cause, or undefined. It creates the folder, but leaves no new file behind. */
export function whyNotWritable(path: string): unknown {
  try {
    makeFolder(dirname(path));
    const existed = existsSync(path);
    closeSync(openSync(path, 'a'));
    if (!existed) rmSync(path);
    return undefined;
  } catch (error) {
    return error ?? 'it cannot be opened';
  }
}

/**
 * Call it before any probe is sent, so that a run is not wasted.
 * @param what the name of the output in the error message, such as `run record`
 * @param option the option that chooses another file, such as `--record FILE`
 * @throws {OutputError}
 */
export function checkWritable(what: string, option: string, path: string | undefined): void {
  if (path === undefined) return;
  const cause = whyNotWritable(path);
  if (cause === undefined) return;
  const file = withForwardSlashes(path);
  throw new OutputError(`Failed to write the ${what} ${file}: ${messageOf(cause)}. Please name a file that can be written (${option}).`, {
    cause,
  });
}
