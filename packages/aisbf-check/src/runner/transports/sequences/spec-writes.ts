import type { Outcome } from '../../../model/observation.js';
import type { TestData, TestDataEvent } from '../../../model/test-data.js';
import { mayHaveWritten } from './teardown.js';

const keyOf = ({ what, removal }: TestData): string => `${what}\n${removal}`;

export class SpecWrites {
  readonly #written = new Map<string, TestData>();
  #writesInFlight = 0;

  constructor(readonly report: (event: TestDataEvent) => void) {}

  get needsCleanup(): boolean {
    return this.#written.size > 0 || this.#writesInFlight > 0;
  }

  has(data: TestData): boolean {
    return this.#written.has(keyOf(data));
  }

  /** Sends a write. The data is reported as written beforehand, because this process may be killed while it waits for the response. */
  async write(data: readonly TestData[], send: () => Promise<Outcome>): Promise<void> {
    for (const item of data) this.report({ ...item, state: 'written' });
    this.#writesInFlight++;
    const outcome = await send();
    this.#writesInFlight--;
    // AISBF's dashboard responds to an accepted form with a redirect.
    const isRedirect = outcome.kind === 'answered' && outcome.answer.kind === 'http' && [302, 303].includes(outcome.answer.status);
    // If the write surely failed, the data is reported as removed. Data that an earlier write created stays reported as written.
    for (const item of data) {
      if (isRedirect || mayHaveWritten(outcome)) this.#written.set(keyOf(item), item);
      else if (!this.#written.has(keyOf(item))) this.report({ ...item, state: 'removed' });
    }
  }

  /** The data is always reported as removed, which cancels its report as written. After a failure it is then reported as left behind. */
  cleanedUp(data: TestData, failure: { readonly why: string; readonly removal: string } | undefined): void {
    this.#written.delete(keyOf(data));
    this.report({ ...data, state: 'removed' });
    if (failure !== undefined) this.report({ ...data, ...failure, state: 'left' });
  }

  reportLeftovers(): void {
    for (const data of this.#written.values()) this.report({ ...data, state: 'left', why: 'its cleanup step could not be sent' });
    this.#written.clear();
  }
}
