import { destinationName } from '../../model/key.js';
import type { HttpRequest, ProbeRequest, ReadRequest } from '../../model/probe-request.js';
import { SLOW_MS } from '../../patterns/slowness.js';
import type { Waiting } from '../interim.js';
import type { Patience } from './target-health.js';

/** A request that has waited so long is slow anyway: a short stand-still of this process changes nothing of what it shows. */
const LONG_WAIT_MS = 500;

const isWatch = (request: ProbeRequest): boolean => request.kind === 'redis' && request.op.name === 'watched';
const chatOf = (request: ProbeRequest) => (request.kind === 'http' ? request.chat : undefined);
const placeOf = (request: ProbeRequest): string => ('to' in request ? destinationName(request.to) : request.kind);

/** Which requests under way are slow anyway, by how long they have waited and by the last response of their place. */
export class SlowRequests {
  readonly #slowPlaces = new Set<string>();

  ended(request: ProbeRequest, tookMs: number): void {
    if (chatOf(request) !== undefined || isWatch(request)) return;
    if (tookMs >= SLOW_MS) this.#slowPlaces.add(placeOf(request));
    else if (this.#slowPlaces.size > 0) this.#slowPlaces.delete(placeOf(request));
  }

  /** After how many milliseconds of waiting it is. A chat is timed against the limits of its routes, and a stream piece by piece. */
  slowAfterMs(request: ProbeRequest): number {
    const chat = chatOf(request);
    if (chat !== undefined) return (chat.stream ? undefined : chat.lateAfterMs) ?? Number.POSITIVE_INFINITY;
    return isWatch(request) || this.#slowPlaces.has(placeOf(request)) ? 0 : LONG_WAIT_MS;
  }
}

/** What slow requests, with the moments at which they were sent, do to a run. The watch of Redis only waits for its time. */
export function waitingOf(sent: readonly (readonly [ProbeRequest, number])[], nowMs: number): Waiting | undefined {
  const waitedMs = sent.flatMap(([request, sinceMs]) => (isWatch(request) ? [] : nowMs - sinceMs));
  if (waitedMs.length === 0) return undefined;
  return waitedMs.every((ms) => ms >= LONG_WAIT_MS) ? 'long' : 'flowing';
}

/** Requests that were sent and have no response yet, and which of them keep others waiting for nothing. */
export class InFlight {
  readonly #sinceMs = new Map<HttpRequest, number>();
  readonly #readsSinceMs = new Map<ReadRequest, number>();
  readonly #slowRequests = new SlowRequests();

  constructor(
    readonly patience: Pick<Patience, 'overdueAfterMs'>,
    readonly now: () => number,
  ) {}

  begin(request: HttpRequest): void {
    this.#sinceMs.set(request, this.now());
  }

  end(request: HttpRequest): void {
    this.#ended(this.#sinceMs, request);
  }

  /** Notes a read of a store for as long as it takes. */
  async reading<T>(request: ReadRequest, outcome: Promise<T>): Promise<T> {
    this.#readsSinceMs.set(request, this.now());
    try {
      return await outcome;
    } finally {
      this.#ended(this.#readsSinceMs, request);
    }
  }

  #ended<T extends ProbeRequest>(sent: Map<T, number>, request: T): void {
    const now = this.now();
    this.#slowRequests.ended(request, now - (sent.get(request) ?? now));
    sent.delete(request);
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
      for (const [request, since] of sent) if (now - since < this.#slowRequests.slowAfterMs(request)) return false;
    return true;
  }

  get waiting(): Waiting | undefined {
    return waitingOf([...this.#sinceMs, ...this.#readsSinceMs], this.now());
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
