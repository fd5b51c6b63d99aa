import { appendFileSync, closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';

/** A release that does not run as root logs to this folder below its home. */
const FOLDER = ['.local', 'var', 'log', 'aisbf'];
const FILES = ['aisbf.log', 'aisbf_error.log'] as const;

/**
 * Creates the log files and returns a function that appends a line. Like a release, the node does not start if it cannot open them,
 * but ignores later write errors, such as a full disk.
 * @throws the file system's error
 */
export function openLogFiles(home: string): (line: string) => void {
  const folder = join(home, ...FOLDER);
  mkdirSync(folder, { recursive: true });
  for (const name of FILES) closeSync(openSync(join(folder, name), 'a'));
  const file = join(folder, FILES[0]);
  return (line) => {
    try {
      appendFileSync(file, `${line}\n`);
    } catch {
      // In Python's logging, a failing handler does not stop the program either.
    }
  };
}
