import { destinationName } from '../model/key.js';
import type { HttpRequest, ProbeRequest, ReadRequest } from '../model/probe-request.js';
import type { Patience } from './patience.js';

/** A request that has waited so long is slow anyway: a short stand-still of this process changes nothing of what it shows. */
export const LONG_WAIT_MS = 500;

/** Chats are timed against the limits of their routes, however long they take. */
const isChat = (request: ProbeRequest): boolean => request.kind === 'http' && request.chat !== undefined;
const isWatch = (request: ProbeRequest): boolean => request.kind === 'redis' && request.op.name === 'watched';

/** Whether this process may stand still for a moment while a request has waited so many milliseconds. */
export const bearsDelay = (request: ProbeRequest, waitedMs: number): boolean =>
  isWatch(request) || (!isChat(request) && waitedMs >= LONG_WAIT_MS);

/** Requests that were sent and have no response yet, and which of them keep others waiting for nothing. */
export class InFlight {
  readonly #sinceMs = new Map<HttpRequest, number>();
  readonly #readsSinceMs = new Map<ReadRequest, number>();

  constructor(
    readonly patience: Pick<Patience, 'overdueAfterMs'>,
    readonly now: () => number,
  ) {}

  begin(request: HttpRequest): void {
    this.#sinceMs.set(request, this.now());
  }

  end(request: HttpRequest): void {
    this.#sinceMs.delete(request);
  }

  /** Notes a read of a store for as long as it takes. */
  async reading<T>(request: ReadRequest, outcome: Promise<T>): Promise<T> {
    this.#readsSinceMs.set(request, this.now());
    try {
      return await outcome;
    } finally {
      this.#readsSinceMs.delete(request);
    }
  }

  /** Those that were sent at least so many milliseconds ago. */
  waitingFor(ms: number): readonly ProbeRequest[] {
    const latest = this.now() - ms;
    return [...this.#sinceMs, ...this.#readsSinceMs].filter(([, since]) => since <= latest).map(([request]) => request);
  }

  /** Whether this process may stand still for a moment without spoiling a measurement. */
  get isQuiet(): boolean {
    const now = this.now();
    for (const sent of [this.#sinceMs, this.#readsSinceMs])
      for (const [request, since] of sent) if (!bearsDelay(request, now - since)) return false;
    return true;
  }

  /** Names of places with a request that waits for longer than responses take. */
  overduePlaces(): ReadonlySet<string> {
    const now = this.now();
    const overdue = [...this.#sinceMs].filter(([request, since]) => now - since >= this.patience.overdueAfterMs(request));
    return new Set(overdue.map(([{ to }]) => destinationName(to)));
  }

  /** Names of places with a request of which the order of arrival is looked at: another one between them would change it. */
  orderedPlaces(): ReadonlySet<string> {
    return new Set([...this.#sinceMs.keys()].filter(({ inTurn }) => inTurn === true).map(({ to }) => destinationName(to)));
  }
}
