import type { TestDataEvent } from '../../model/test-data.js';
import type { ProgressStream } from '../../report/progress.js';
import { LeftoverReporter } from '../../run/leftover-reporter.js';
import { listenForSignals } from '../../run/signals.js';

/** The shell's conventional exit code for a process that Ctrl-C ended. */
const EXIT_FORCED = 130;

/** Handles Ctrl-C during a run. Disposing it prints the test data that could not be cleaned up, and stops listening for signals. */
export interface Interrupt extends Disposable {
  /** Aborts at the first SIGINT, SIGTERM or SIGHUP. */
  readonly signal: AbortSignal;
  /** Tracks the test data that a run creates and removes. Pass it to `runChecks`, so that leftovers are printed even after a forced exit. */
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
