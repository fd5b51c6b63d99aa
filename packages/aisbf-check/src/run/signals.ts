const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const;

/** One Ctrl-C can arrive twice: the terminal sends it to the process group, and npm forwards its own copy. */
const DUPLICATE_WINDOW_MS = 750;

export interface SignalHandlers {
  /** Called once, at the first signal. */
  onFirst(signal: NodeJS.Signals): void;
  /** Called when the user insists: at SIGQUIT, or at a later SIGINT or SIGTERM that is no duplicate of the first signal. */
  onForce(): void;
}

/** Keeps signals from ending the process until the result is disposed. */
export function listenForSignals({ onFirst, onForce }: SignalHandlers): Disposable {
  let state: 'waiting' | 'ignoring-duplicates' | 'forceable' = 'waiting';
  let isDisposed = false;

  function listener(signal: NodeJS.Signals): void {
    // A closed terminal is no request to hurry, and nobody could read what was left.
    if (signal === 'SIGQUIT' || (state === 'forceable' && signal !== 'SIGHUP')) onForce();
    if (state !== 'waiting') return;
    state = 'ignoring-duplicates';
    // If the event loop was busy, a duplicate is still queued when the timer fires. It is delivered before the immediate.
    setTimeout(() => setImmediate(endWindow), DUPLICATE_WINDOW_MS).unref();
    onFirst(signal);
  }

  function endWindow(): void {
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
