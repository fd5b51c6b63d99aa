import { type WaitOptions, waitUntil } from '../support/wait-until.js';

/**
 * Waits for a process or container. A rejection of `isReady` counts as "not ready yet".
 * @param exited resolves with the exit code, or with null after a signal
 * @throws the reason, as the end of a sentence, if it exits or is not ready in time
 */
export async function waitUntilReady(
  isReady: () => Promise<boolean>,
  exited: Promise<number | null>,
  timing: Omit<WaitOptions, 'timeoutError'>,
): Promise<void> {
  let lastError: unknown;
  const tryOnce = async () =>
    isReady().catch((error: unknown) => {
      lastError = error;
      return false;
    });
  const exit = exited.then((code) => {
    throw new Error(code === null ? 'it was ended by a signal' : `it ended with code ${code}`);
  });
  await waitUntil(() => Promise.race([exit, tryOnce()]), {
    ...timing,
    timeoutError: () => new Error(`it was not ready within ${timing.timeoutMs} ms`, { cause: lastError }),
  });
}
