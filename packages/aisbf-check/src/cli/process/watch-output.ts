import { messageOf } from '../../record/record-error.js';

/** As much of a stream as is needed to hear that it takes nothing any more. */
export interface Output {
  on(event: 'error', listener: (error: NodeJS.ErrnoException) => void): unknown;
}

/**
 * Listens for output that is lost, as on a full disk, and says so once. A reader that went away (`| head`) is no failure of ours.
 * @returns whether any was lost, once everything that was written has been tried; nothing is said after that
 */
export function watchOutput(stdout: Output, say: (text: string) => void): () => Promise<boolean> {
  const lost: string[] = [];
  const over = { done: false };
  stdout.on('error', (error) => {
    if (error.code === 'EPIPE' || lost.length > 0 || over.done) return;
    const text = `Failed to write to standard output: ${messageOf(error).replace(/\.$/, '')}. Please redirect it to a file that can be written.\n`;
    lost.push(text);
    say(text);
  });
  // A stream tells of its errors in a later turn than that of the write.
  return () =>
    new Promise((resolve) =>
      setImmediate(() => {
        over.done = true;
        resolve(lost.length > 0);
      }),
    );
}
