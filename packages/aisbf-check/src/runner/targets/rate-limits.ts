import { clientRateLimitIn, type LimitResponse } from '../../contracts/client-limits.js';
import { destinationName } from '../../model/key.js';
import type { HttpResponse } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { pause } from '../transports/pause.js';
import { RateLimitPace } from './rate-limit-pace.js';

/** A gateway (the balancer, or a proxy in front of a node) limits all our requests together. Its key is the target, such as `aisbf-1`. */
const gatewayLimitKey = ({ to }: HttpRequest): string => destinationName(to);

/** A node limits each token separately. Its key is the target with the token's owner or else its kind: `aisbf-1 alice`, `aisbf-1 wrong`. */
const nodeLimitKey = ({ to, factors, bearer }: HttpRequest): string => `${destinationName(to)} ${factors.identity ?? bearer.kind}`;

/** Slows the run down for each rate limit that it has hit. Requests are not paced until a limit has rejected one. */
export class RateLimits {
  /** How many requests each limit has accepted. The count at its first rejection shows how large a burst it allows. */
  readonly #acceptedByLimit = new Map<string, number>();
  readonly #pacesByLimit = new Map<string, RateLimitPace>();

  constructor(
    readonly now: () => number,
    readonly signal: AbortSignal,
  ) {}

  isPaced(request: HttpRequest): boolean {
    return this.#pacesOf(request).length > 0;
  }

  /** Waits until each limit has a slot, or the run is aborted. Returns false at once if that would be later than `latestMs`. */
  async waitForSlot(request: HttpRequest, latestMs: number): Promise<boolean> {
    for (const pace of this.#pacesOf(request)) {
      // Another request may take the slot during the pause, so the reservation is tried again after it.
      let waitMs = pace.tryReserveSlot(this.now());
      while (waitMs > 0 && !this.signal.aborted) {
        if (this.now() + waitMs > latestMs) return false;
        await pause(waitMs, this.signal);
        waitMs = pace.tryReserveSlot(this.now());
      }
    }
    return true;
  }

  /**
   * Adjusts the pace to a response. Returns the rejection if the request should be sent again, and undefined if the response is final.
   * @example After 60 requests, `aisbf-1` itself returns 429 to `alice`. Her requests to that node are paced, and those of `admin` are not.
   */
  record(request: HttpRequest, http: HttpResponse, sentMs: number): LimitResponse | undefined {
    const rejection = clientRateLimitIn(http);
    if (rejection === undefined) {
      this.#recordAccepted(request, http.status);
      return undefined;
    }
    // The `rate-limit` token exists to test the rate limit, so its rejections are expected.
    if (request.bearer.kind === 'rate-limit') return undefined;
    const limitKey = rejection.by === 'node' ? nodeLimitKey(request) : gatewayLimitKey(request);
    const accepted = this.#acceptedByLimit.get(limitKey) ?? 0;
    const pace = this.#pacesByLimit.get(limitKey) ?? new RateLimitPace(accepted, this.now());
    this.#pacesByLimit.set(limitKey, pace);
    const shouldResend = pace.recordRejected(rejection, sentMs, this.now());
    return shouldResend ? rejection : undefined;
  }

  #recordAccepted(request: HttpRequest, status: number): void {
    this.#countAccepted(gatewayLimitKey(request));
    // A node applies its limit after authentication, and exempts /health.
    const hasFailedAuthentication = status === 401 || status === 403;
    const wasCountedByNode = !hasFailedAuthentication && request.health !== true;
    if (wasCountedByNode) this.#countAccepted(nodeLimitKey(request));
    for (const pace of this.#pacesOf(request)) pace.recordAccepted();
  }

  #countAccepted(limitKey: string): void {
    this.#acceptedByLimit.set(limitKey, (this.#acceptedByLimit.get(limitKey) ?? 0) + 1);
  }

  #pacesOf(request: HttpRequest): readonly RateLimitPace[] {
    if (this.#pacesByLimit.size === 0) return [];
    const limitKeys = [nodeLimitKey(request), gatewayLimitKey(request)];
    return limitKeys.flatMap((limitKey) => this.#pacesByLimit.get(limitKey) ?? []);
  }
}
