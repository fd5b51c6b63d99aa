import { appendFileSync, closeSync, mkdirSync, openSync } from 'node:fs';
import { join } from 'node:path';

/** Real AISBF logs to this folder below its home, unless it runs as root. */
const FOLDER = ['.local', 'var', 'log', 'aisbf'];
const FILES = ['aisbf.log', 'aisbf_error.log'] as const;

/**
 * Creates the fake node's log files and returns a function that appends a line. Like real AISBF, the node does not start if it cannot
 * open the files. It ignores later write errors, such as a full disk.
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
