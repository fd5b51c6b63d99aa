import { messageOf } from '../../model/message-of.js';

export interface Output {
  on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): unknown;
}

/**
 * Watches stdout for write errors, such as a full disk, and reports the first one. A closed pipe (`| head`) is not an error.
 * @returns a function that stops watching after the pending writes, and resolves to true if any output was lost
 */
export function watchOutput(stdout: Output, report: (text: string) => void): () => Promise<boolean> {
  let hasLostOutput = false;
  let isStopped = false;
  stdout.on('error', (error) => {
    if (error.code === 'EPIPE' || hasLostOutput || isStopped) return;
    const text = `Failed to write to standard output: ${messageOf(error).replace(/\.$/, '')}. Please redirect it to a file that can be written.\n`;
    hasLostOutput = true;
    report(text);
  });
  // A stream emits its error in a later turn of the event loop than the write.
  return () =>
    new Promise((resolve) =>
      setImmediate(() => {
        isStopped = true;
        resolve(hasLostOutput);
      }),
    );
}
