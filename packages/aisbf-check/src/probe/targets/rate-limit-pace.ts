import { type LimitResponse, MIN_BURST } from '../../contracts/client-limits.js';

/** The gap between requests after the first rejection. It doubles with each further rejection. */
const FIRST_GAP_MS = 50;
/** Some limits also count rejected requests. The largest gap is longer than the time window of such a limit, so the limit can reset. */
const MAX_GAP_MS = 12_800;
/**
 * When requests speed up again, the gap first drops below this value. Also, an ambiguous rejection (HTTP 503) at a longer gap is not treated
 * as a rate limit.
 */
const CALM_GAP_MS = 1_600;
const GAP_FACTOR_AFTER_SUCCESS = 0.85;
/** Pacing ends this long after the first rejection, which covers 2 windows of a per-minute limit. */
const MAX_PACING_MS = 130_000;

/**
 * A tight limit is a limit that allows no burst of requests. Requests then go out at just under 5 per second. If the target rejects that
 * pace too, pacing is given up, and the limit is reported as a finding.
 */
const TIGHT_LIMIT = { gapMs: 205, maxSlowdowns: 2, maxRetryAfterMs: 2_000 } as const;

/** Spaces out the requests to a target that has rejected a request with a rate limit. All times are milliseconds since the run began. */
export class RateLimitPace {
  #gapMs = 0;
  #nextSlotMs = 0;
  #slowedAtMs = Number.NEGATIVE_INFINITY;
  #slowdowns = 0;
  #maySpeedUp = false;
  #hasGivenUp = false;
  readonly #untilMs: number;
  readonly #isTight: boolean;

  /** @param admitted how many requests the target accepted before its first rejection */
  constructor(admitted: number, nowMs: number) {
    this.#isTight = admitted < MIN_BURST;
    this.#untilMs = nowMs + MAX_PACING_MS;
  }

  /** Returns 0 if a request may be sent now, and reserves that slot. Otherwise returns how long to wait. */
  reserveSlot(nowMs: number): number {
    if (this.#hasGivenUp || nowMs > this.#untilMs) return 0;
    if (nowMs < this.#nextSlotMs) return this.#nextSlotMs - nowMs;
    this.#nextSlotMs = nowMs + this.#gapMs;
    return 0;
  }

  recordAccepted(): void {
    if (this.#maySpeedUp) this.#gapMs = GAP_FACTOR_AFTER_SUCCESS * Math.min(this.#gapMs, CALM_GAP_MS);
  }

  /** Slows down after a rejection. Returns true if the request should be sent again, and false if the rejection is its result. */
  recordRejected({ isCertain, retryAfterMs = 0 }: LimitResponse, sentMs: number, nowMs: number): boolean {
    // Requests that were in flight together count as one rejection.
    if (sentMs > this.#slowedAtMs) {
      this.#slowedAtMs = nowMs;
      this.#slowdowns += 1;
      const doubledGapMs = Math.min(MAX_GAP_MS, Math.max(FIRST_GAP_MS, 2 * this.#gapMs));
      this.#gapMs = this.#isTight ? TIGHT_LIMIT.gapMs : doubledGapMs;
    }
    this.#maySpeedUp = isCertain && !this.#isTight;
    this.#nextSlotMs = Math.max(this.#nextSlotMs, nowMs + Math.max(this.#gapMs, retryAfterMs));
    const isTooTight = this.#isTight && (this.#slowdowns > TIGHT_LIMIT.maxSlowdowns || retryAfterMs > TIGHT_LIMIT.maxRetryAfterMs);
    const isOutOfTime = this.#nextSlotMs > this.#untilMs;
    const isNoRateLimit = !isCertain && this.#gapMs > CALM_GAP_MS;
    this.#hasGivenUp ||= isTooTight || isOutOfTime || isNoRateLimit;
    return !this.#hasGivenUp;
  }
}
