const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** One Ctrl-C can arrive twice: the terminal sends it to the process group, and npm forwards its own copy. */
const DUPLICATE_WINDOW_MS = 750;

export interface SignalHandlers {
  /** Called once, at the first signal. */
  onFirst(signal: NodeJS.Signals): void;
  /** Called when the user forces the exit: on SIGQUIT, or on a later SIGINT or SIGTERM that is not a duplicate of the first signal. */
  onForce(): void;
}

/** Intercepts termination signals, so that a run can clean up before the process ends. Dispose the result to stop intercepting them. */
export function listenForSignals({ onFirst, onForce }: SignalHandlers): Disposable {
  let state: 'waiting' | 'ignoring-duplicates' | 'forceable' = 'waiting';
  let isDisposed = false;

  function listener(signal: NodeJS.Signals): void {
    // SIGHUP never forces the exit: the terminal is closed, so the user could not read which test data was left behind.
    const isSecondRequest = state === 'forceable' && signal !== 'SIGHUP';
    if (signal === 'SIGQUIT' || isSecondRequest) onForce();
    if (state !== 'waiting') return;
    state = 'ignoring-duplicates';
    // If the event loop was busy, a duplicate signal may still be queued when the timer fires. `setImmediate` lets that signal arrive first.
    setTimeout(() => setImmediate(endDuplicateWindow), DUPLICATE_WINDOW_MS).unref();
    onFirst(signal);
  }

  function endDuplicateWindow(): void {
    state = 'forceable';
    if (isDisposed) stopListening();
  }

  function stopListening(): void {
    for (const signal of SIGNALS) process.off(signal, listener);
  }

  for (const signal of SIGNALS) process.on(signal, listener);
  return {
    [Symbol.dispose]() {
      isDisposed = true;
      // A duplicate that arrives after a quick cleanup must not end the process before its report is written.
      if (state !== 'ignoring-duplicates') stopListening();
    },
  };
}
