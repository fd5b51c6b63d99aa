import { type LimitResponse, limitIn } from '../../contracts/client-limits.js';
import { destinationName } from '../../model/key.js';
import type { HttpResponse } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { pause } from '../transports/pause.js';
import { Pace } from './rate-limit-pace.js';

const placeOf = ({ to }: HttpRequest): string => destinationName(to);
/** A node counts the requests of each token by themselves. */
const callerOf = (request: HttpRequest): string => `${placeOf(request)} ${request.factors.identity ?? request.bearer.kind}`;

/** The rate limits that a run has met, and the pace that it keeps for each. */
export class RateLimits {
  readonly #admitted = new Map<string, number>();
  readonly #paces = new Map<string, Pace>();

  constructor(
    readonly now: () => number,
    readonly signal: AbortSignal,
  ) {}

  /** Waits until a request may be sent. @returns false, and at once, where that is after `latestMs` */
  async turn(request: HttpRequest, latestMs: number): Promise<boolean> {
    for (const pace of this.#pacesOf(request)) {
      for (let ms = pace.take(this.now()); ms > 0 && !this.signal.aborted; ms = pace.take(this.now())) {
        if (this.now() + ms > latestMs) return false;
        await pause(ms, this.signal);
      }
    }
    return true;
  }

  slows(request: HttpRequest): boolean {
    return this.#pacesOf(request).length > 0;
  }

  /** @returns the refusal, where the request is to be sent again at its next turn */
  record(request: HttpRequest, http: HttpResponse, sentMs: number): LimitResponse | undefined {
    const limit = limitIn(http);
    if (limit === undefined) {
      this.#count(placeOf(request));
      // A node's limit comes after authentication, and exempts /health.
      if (request.health !== true && http.status !== 401 && http.status !== 403) this.#count(callerOf(request));
      for (const pace of this.#pacesOf(request)) pace.admitted();
      return undefined;
    }
    // That identity is there to meet the limit.
    if (request.bearer.kind === 'rate-limit') return undefined;
    const name = limit.by === 'node' ? callerOf(request) : placeOf(request);
    const pace = this.#paces.get(name) ?? new Pace(this.#admitted.get(name) ?? 0, this.now());
    this.#paces.set(name, pace);
    return pace.refused(limit, sentMs, this.now()) ? limit : undefined;
  }

  #count(name: string): void {
    this.#admitted.set(name, (this.#admitted.get(name) ?? 0) + 1);
  }

  #pacesOf(request: HttpRequest): readonly Pace[] {
    return this.#paces.size === 0 ? [] : [callerOf(request), placeOf(request)].flatMap((name) => this.#paces.get(name) ?? []);
  }
}
