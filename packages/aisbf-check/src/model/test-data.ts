/** Rows or keys that a run writes to a cluster and must remove again. */
export interface TestData {
  /** Describes the data, such as `a test row in user_rotations of cluster example`. */
  readonly what: string;
  /** The SQL statement or Redis command that removes it, ready to paste. */
  readonly removal: string;
}

/**
 * The state of some test data.
 * - `written` is reported before the write is sent, because the process may end before the response arrives.
 * - `left` means that the cleanup failed and left the data behind.
 */
export type TestDataState = { readonly state: 'written' | 'removed' } | { readonly state: 'left'; readonly why: string };

export type TestDataEvent = TestData &
  TestDataState & {
    /** Set if a spec wrote the data. `removal` and `why` may then quote its request. */
    readonly isFromSpec?: true;
  };

function messageAbout(event: TestDataEvent): string {
  const why = event.state === 'left' ? event.why : 'the process was ended first';
  return `Failed to clean up ${event.what}: ${why}. Please run:\n${event.removal}`;
}

/** The test data that has not been removed so far. */
export class Leftovers {
  readonly #events = new Map<string, TestDataEvent>();

  track(event: TestDataEvent): void {
    const key = `${event.what}\n${event.removal}`;
    if (event.state === 'removed') this.#events.delete(key);
    else this.#events.set(key, event);
  }

  /** One message for each leftover. The removal command is alone on the last line, so that it is easy to copy. */
  get messages(): readonly string[] {
    return [...this.#events.values()].map(messageAbout);
  }

  /** The messages for another service, which must not get the request of a spec. */
  get listedMessages(): readonly string[] {
    return [...this.#events.values()].map((event) =>
      event.isFromSpec ? `Failed to clean up ${event.what}. Please run the removal command from the run's log.` : messageAbout(event),
    );
  }

  clear(): void {
    this.#events.clear();
  }
}
