import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** Keeps the process alive when its terminal or the reader of its stderr closes, because it may still have test rows to clean up. */
export function surviveClosedTerminal(): void {
  // Errors on stderr are ignored, because there is nowhere left to report them.
  process.stderr.on('error', () => undefined);
  // At exit, Node.js restores the terminal's settings and crashes if the terminal is gone. Closing the descriptors first prevents that.
  const standardDescriptors = [0, 1, 2];
  const terminals = standardDescriptors.filter(isatty);
  process.on('exit', () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}
