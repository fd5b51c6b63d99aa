import { type LimitResponse, limitIn } from '../../contracts/client-limits.js';
import { destinationName } from '../../model/key.js';
import type { HttpResponse } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { pause } from '../transports/pause.js';
import { Pace } from './rate-limit-pace.js';

const targetOf = ({ to }: HttpRequest): string => destinationName(to);
/** A node limits each token separately. */
const callerOf = (request: HttpRequest): string => `${targetOf(request)} ${request.factors.identity ?? request.bearer.kind}`;

/** Tracks the rate limits that a run has hit, and paces later requests so that they are accepted. */
export class RateLimits {
  readonly #acceptedCounts = new Map<string, number>();
  readonly #paces = new Map<string, Pace>();

  constructor(
    readonly now: () => number,
    readonly signal: AbortSignal,
  ) {}

  /** Waits until the request may be sent. Returns false at once if that would be later than `latestMs`. */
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

  /** Learns from a response. Returns the rejection if the request should be sent again. */
  record(request: HttpRequest, http: HttpResponse, sentMs: number): LimitResponse | undefined {
    const limit = limitIn(http);
    if (limit === undefined) {
      this.#count(targetOf(request));
      // A node applies its limit after authentication, and exempts /health.
      if (request.health !== true && http.status !== 401 && http.status !== 403) this.#count(callerOf(request));
      for (const pace of this.#pacesOf(request)) pace.admitted();
      return undefined;
    }
    // This identity exists to test the rate limit, so its rejections are expected.
    if (request.bearer.kind === 'rate-limit') return undefined;
    const name = limit.by === 'node' ? callerOf(request) : targetOf(request);
    const pace = this.#paces.get(name) ?? new Pace(this.#acceptedCounts.get(name) ?? 0, this.now());
    this.#paces.set(name, pace);
    return pace.refused(limit, sentMs, this.now()) ? limit : undefined;
  }

  #count(name: string): void {
    this.#acceptedCounts.set(name, (this.#acceptedCounts.get(name) ?? 0) + 1);
  }

  #pacesOf(request: HttpRequest): readonly Pace[] {
    return this.#paces.size === 0 ? [] : [callerOf(request), targetOf(request)].flatMap((name) => this.#paces.get(name) ?? []);
  }
}
