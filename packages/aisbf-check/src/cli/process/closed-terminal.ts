import { closeSync } from 'node:fs';
import { isatty } from 'node:tty';

/**
 * Keeps the process alive after its terminal or its stderr pipe is closed. The process may still have to remove its test data from
 * the cluster.
 */
export function surviveClosedTerminal(): void {
  // Errors on stderr are ignored, because there is nowhere left to report them.
  process.stderr.on('error', () => undefined);
  // At exit, Node.js restores the terminal's settings and crashes if the terminal is gone. Closing the descriptors first prevents that.
  const standardDescriptors = [0, 1, 2];
  const terminalsAtStart = standardDescriptors.filter(isatty);
  process.on('exit', () => {
    for (const descriptor of terminalsAtStart) {
      const isTerminalGone = !isatty(descriptor);
      if (isTerminalGone) closeSync(descriptor);
    }
  });
}
