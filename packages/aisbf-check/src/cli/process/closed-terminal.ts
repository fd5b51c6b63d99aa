import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** Keeps the process alive when its terminal or the reader of its stderr closes, because it may still have test rows to clean up. */
export function surviveClosedTerminal(): void {
  // There is no other place to report this error.
  process.stderr.on('error', () => undefined);
  // At exit Node.js restores the settings of its terminal, and crashes if that was hung up. It skips closed descriptors.
  const terminals = [0, 1, 2].filter(isatty);
  process.on('exit', () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}
