import { type LimitResponse, MIN_BURST } from '../../contracts/client-limits.js';

const FIRST_GAP_MS = 50;
/** This is longer than the window of a limit that also counts rejected requests. */
const MAX_GAP_MS = 12_800;
/** The longest gap after an accepted request. An ambiguous rejection that still comes at this pace is not a rate limit. */
const CALM_GAP_MS = 1_600;
const GAP_FACTOR_AFTER_SUCCESS = 0.85;
/** Pacing ends this long after the first rejection, which covers 2 windows of a per-minute limit. */
const MAX_PACING_MS = 130_000;

/** A limit that allows no burst must accept 5 requests per second. A tighter limit is reported as a finding. */
const NO_BURST_LIMIT = { gapMs: 205, maxSlowdowns: 2, maxRetryAfterMs: 2_000 } as const;

/** Spaces out the requests to one target after it has rate-limited one. All times are milliseconds since the run began. */
export class RateLimitPace {
  #gapMs = 0;
  #nextMs = 0;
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
    if (nowMs < this.#nextMs) return this.#nextMs - nowMs;
    this.#nextMs = nowMs + this.#gapMs;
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
      this.#gapMs = this.#isTight ? NO_BURST_LIMIT.gapMs : Math.min(MAX_GAP_MS, Math.max(FIRST_GAP_MS, 2 * this.#gapMs));
    }
    this.#maySpeedUp = isCertain && !this.#isTight;
    this.#nextMs = Math.max(this.#nextMs, nowMs + Math.max(this.#gapMs, retryAfterMs));
    const isTooTight = this.#isTight && (this.#slowdowns > NO_BURST_LIMIT.maxSlowdowns || retryAfterMs > NO_BURST_LIMIT.maxRetryAfterMs);
    this.#hasGivenUp ||= isTooTight || this.#nextMs > this.#untilMs || (!isCertain && this.#gapMs > CALM_GAP_MS);
    return !this.#hasGivenUp;
  }
}
