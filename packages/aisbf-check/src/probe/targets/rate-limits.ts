import { clientRateLimitIn, type LimitResponse } from '../../contracts/client-limits.js';
import { destinationName } from '../../model/key.js';
import type { HttpResponse } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { pause } from '../transports/pause.js';
import { RateLimitPace } from './rate-limit-pace.js';

const targetOf = ({ to }: HttpRequest): string => destinationName(to);
/** Names a target together with the identity that calls it, such as `node-1 alice`, because a node limits each token separately. */
const callerOf = (request: HttpRequest): string => `${targetOf(request)} ${request.factors.identity ?? request.bearer.kind}`;

export class RateLimits {
  // A key of these maps is a target (`targetOf`) for the limit of a gateway, or a caller (`callerOf`) for the limit of a node.
  readonly #acceptedCounts = new Map<string, number>();
  readonly #paces = new Map<string, RateLimitPace>();

  constructor(
    readonly now: () => number,
    readonly signal: AbortSignal,
  ) {}

  /** Waits until the request may be sent. Returns false at once if that would be later than `latestMs`. */
  async waitForSlot(request: HttpRequest, latestMs: number): Promise<boolean> {
    for (const pace of this.#pacesOf(request)) {
      for (;;) {
        const waitMs = pace.reserveSlot(this.now());
        if (waitMs <= 0 || this.signal.aborted) break;
        if (this.now() + waitMs > latestMs) return false;
        await pause(waitMs, this.signal);
      }
    }
    return true;
  }

  isPaced(request: HttpRequest): boolean {
    return this.#pacesOf(request).length > 0;
  }

  /** Learns from a response. Returns the rejection if the request should be sent again. */
  record(request: HttpRequest, http: HttpResponse, sentMs: number): LimitResponse | undefined {
    const rejection = clientRateLimitIn(http);
    if (rejection === undefined) {
      this.#countAccepted(targetOf(request));
      // A node applies its limit after authentication, and exempts /health.
      if (request.health !== true && http.status !== 401 && http.status !== 403) this.#countAccepted(callerOf(request));
      for (const pace of this.#pacesOf(request)) pace.recordAccepted();
      return undefined;
    }
    // The `rate-limit` token exists to test the rate limit, so its rejections are expected.
    if (request.bearer.kind === 'rate-limit') return undefined;
    const limitKey = rejection.by === 'node' ? callerOf(request) : targetOf(request);
    const pace = this.#paces.get(limitKey) ?? new RateLimitPace(this.#acceptedCounts.get(limitKey) ?? 0, this.now());
    this.#paces.set(limitKey, pace);
    return pace.recordRejected(rejection, sentMs, this.now()) ? rejection : undefined;
  }

  #countAccepted(name: string): void {
    this.#acceptedCounts.set(name, (this.#acceptedCounts.get(name) ?? 0) + 1);
  }

  #pacesOf(request: HttpRequest): readonly RateLimitPace[] {
    if (this.#paces.size === 0) return [];
    return [callerOf(request), targetOf(request)].map((name) => this.#paces.get(name)).filter((pace) => pace !== undefined);
  }
}
