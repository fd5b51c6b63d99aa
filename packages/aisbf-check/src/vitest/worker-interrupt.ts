import { writeFileSync } from 'node:fs';
import type { Cluster } from '../cluster-file/cluster.js';
import { LeftoverReporter } from '../run/leftover-reporter.js';
import type { RunChecksOptions } from '../run/run-checks.js';
import { listenForSignals } from '../run/signals.js';

/** Vitest sends SIGKILL to a worker 500 ms after SIGTERM, so leftover test data must be reported before that. */
const REPORT_AFTER_SIGTERM_MS = 400;

/** Writes directly to the terminal if possible. The worker's stderr is a pipe to Vitest, which exits at once on a signal. */
function writeAfterInterrupt(text: string): void {
  try {
    writeFileSync('/dev/tty', text, { flag: 'r+' });
  } catch {
    process.stderr.write(text);
  }
}

/**
 * Runs `work` in a worker or a runner process, and lets it remove its test data and send its resets after a signal or Vitest's exit. The process then
 * ends, as it would have without this function.
 */
export async function withCleanupOnInterrupt<T>(
  { allow }: Cluster,
  work: (options: Pick<RunChecksOptions, 'signal' | 'onTestData'>) => Promise<T>,
): Promise<T> {
  // A run that only reads writes no test data, and owes no reset.
  if (!allow.includes('mutates') && !allow.includes('spends')) return work({});
  const controller = new AbortController();
  const leftovers = new LeftoverReporter((text) => (controller.signal.aborted ? writeAfterInterrupt(text) : process.stderr.write(text)));
  const endWorker = (): void => {
    leftovers.report();
    // Vitest replaces process.exit in its workers with a function that throws.
    process.kill(process.pid, 'SIGKILL');
  };
  const onDisconnect = (): void => controller.abort('Vitest has exited');
  const reportIfVitestIsAlive = (): void => {
    if (process.connected) leftovers.report();
  };
  const onSigterm = (): void => void setTimeout(reportIfVitestIsAlive, REPORT_AFTER_SIGTERM_MS);
  using _signals = listenForSignals({ onFirst: (signal) => controller.abort(signal), onForce: endWorker });
  process.on('disconnect', onDisconnect).on('SIGTERM', onSigterm);
  try {
    return await work({ signal: controller.signal, onTestData: leftovers.track });
  } finally {
    process.off('disconnect', onDisconnect).off('SIGTERM', onSigterm);
    leftovers[Symbol.dispose]();
    if (controller.signal.aborted) endWorker();
  }
}
