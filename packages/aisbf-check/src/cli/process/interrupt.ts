import type { TestDataEvent } from '../../model/test-data.js';
import type { ProgressStream } from '../../report/progress.js';
import { LeftoverReporter } from '../../run/leftover-reporter.js';
import { listenForSignals } from '../../run/signals.js';

const EXIT_FORCED = 130;

/** Handles Ctrl-C during a run. Disposing it prints the test data that could not be cleaned up, and stops listening for signals. */
export interface Interrupt extends Disposable {
  /** Aborts at the first SIGINT, SIGTERM or SIGHUP. */
  readonly signal: AbortSignal;
  /** Pass it to `runChecks`, so that test data which stays in the cluster is printed, also if the exit is forced. */
  readonly onTestData: (event: TestDataEvent) => void;
  /** Prints the test data that earlier runs left in the cluster. Call it only between runs. */
  reportLeftovers(): void;
}

/** Turns a signal into a graceful shutdown: test data is removed, the run record is closed and the report is still printed. */
export function onInterrupt(stderr: ProgressStream): Interrupt {
  const controller = new AbortController();
  const leftovers = new LeftoverReporter((text) => stderr.write(text));
  const signals = listenForSignals({
    onFirst(signal) {
      controller.abort(signal);
      stderr.write(`\n${signal}: finishing open requests and cleaning up; press Ctrl-C again to exit at once.\n`);
    },
    onForce: () => process.exit(EXIT_FORCED),
  });
  return {
    signal: controller.signal,
    onTestData: leftovers.track,
    reportLeftovers: () => leftovers.report(),
    [Symbol.dispose]() {
      leftovers[Symbol.dispose]();
      signals[Symbol.dispose]();
    },
  };
}
