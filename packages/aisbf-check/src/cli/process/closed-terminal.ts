import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/** Keeps the process from crashing when its terminal, or the reader of its stderr, goes away: it may still have rows to remove. */
export function surviveClosedTerminal(): void {
  // There is no other place to report this error.
  process.stderr.on('error', () => undefined);
  // At exit Node.js restores the settings of its terminal, and crashes if that was hung up. It skips closed descriptors.
  const terminals = [0, 1, 2].filter(isatty);
  process.on('exit', () => {
    for (const descriptor of terminals) if (!isatty(descriptor)) closeSync(descriptor);
  });
}
