// In watch mode Ctrl-C is a key, and no process gets a signal. Vitest has no public way to tell a file that is still being loaded.
import * as vitest from 'vitest';

interface WorkerState {
  /** It is a promise in Vitest 3. */
  readonly onCancel?: Promise<unknown> | ((listener: () => void) => unknown);
}

/** Only Vitest's runner remembers an earlier cancellation, and it shows itself only when a test is defined. */
function isAlreadyCancelled(): boolean {
  const { TestRunner, test, vi } = vitest;
  if (TestRunner?.prototype.extendTaskContext === undefined) return false;
  using spy = vi.spyOn(TestRunner.prototype, 'extendTaskContext');
  test.todo('placeholder');
  TestRunner.getCurrentSuite().tasks.pop();
  return spy.mock.contexts.some((runner) => runner instanceof TestRunner && Reflect.get(runner, 'cancelRun') === true);
}

/** Returns a signal that aborts when Vitest cancels its run. Call it only where a test may be defined. */
export function cancellationSignal(): AbortSignal {
  const controller = new AbortController();
  const abort = (): void => controller.abort('Vitest has cancelled the run');
  const { onCancel }: WorkerState = Reflect.get(globalThis, '__vitest_worker__') ?? {};
  if (typeof onCancel === 'function') onCancel(abort);
  else void onCancel?.then(abort);
  if (isAlreadyCancelled()) abort();
  return controller.signal;
}
