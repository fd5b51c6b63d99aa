import { Leftovers, type TestDataEvent } from '../model/test-data.js';
import { terminalText } from '../report/terminal-text.js';

/** Tracks the test data that a run writes to a cluster. It prints what was not cleaned up when it is disposed, or earlier if the process exits or crashes. */
export class LeftoverReporter implements Disposable {
  readonly #leftovers = new Leftovers();

  constructor(readonly write: (text: string) => void) {
    process.on('exit', this.report);
  }

  readonly track = (event: TestDataEvent): void => this.#leftovers.track(event);

  readonly report = (): void => {
    for (const message of this.#leftovers.messages) this.write(`${terminalText(message)}\n`);
    this.#leftovers.clear();
  };

  [Symbol.dispose](): void {
    process.off('exit', this.report);
    this.report();
  }
}
