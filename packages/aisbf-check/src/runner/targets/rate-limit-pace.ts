import { type LimitResponse, MIN_BURST } from '../../contracts/client-limits.js';

/** The gap between requests after the first rejection. It doubles with each further rejection. */
const FIRST_GAP_MS = 50;
/** Some limits also count rejected requests. The largest gap is longer than the time window of such a limit, so the limit can reset. */
const MAX_GAP_MS = 12_800;
/** A gap above this is only a pause in which a limit can reset, and not a pace to keep. */
const SLOWEST_STEADY_GAP_MS = 1_600;
/** An accepted request shortens the gap by 15%. */
const GAP_FACTOR_AFTER_SUCCESS = 0.85;
/** Pacing ends this long after the first rejection, which covers 2 windows of a per-minute limit. */
const MAX_PACING_MS = 130_000;

/**
 * A limit is tight if it allows no burst of 15 requests (`MIN_BURST`), so it would reject an ordinary application too. Requests then go out
 * at just under 5 per second. If the target rejects that pace too, pacing is given up, and the limit is reported as a finding.
 */
const TIGHT_LIMIT = { gapMs: 205, maxSlowdowns: 2, maxRetryAfterMs: 2_000 } as const;

/**
 * Spaces out the requests to a target that has rejected a request with a rate limit, using exponential backoff. All times are milliseconds
 * since the run began.
 * @example A target accepts 60 requests and then returns 429. The gap becomes 50 ms, 100 ms after the next 429, and 85 ms after a success.
 */
export class RateLimitPace {
  #gapMs = 0;
  #nextSlotMs = 0;
  #lastSlowdownMs = Number.NEGATIVE_INFINITY;
  #slowdowns = 0;
  #maySpeedUp = false;
  #hasGivenUp = false;
  readonly #untilMs: number;
  readonly #isTight: boolean;

  /** @param accepted how many requests the target accepted before its first rejection */
  constructor(accepted: number, nowMs: number) {
    this.#isTight = accepted < MIN_BURST;
    this.#untilMs = nowMs + MAX_PACING_MS;
  }

  /** Returns 0 if a request may be sent now, and reserves that slot. Otherwise returns how long to wait. */
  tryReserveSlot(nowMs: number): number {
    const hasPacingEnded = this.#hasGivenUp || nowMs > this.#untilMs;
    if (hasPacingEnded) return 0;
    if (nowMs < this.#nextSlotMs) return this.#nextSlotMs - nowMs;
    this.#nextSlotMs = nowMs + this.#gapMs;
    return 0;
  }

  recordAccepted(): void {
    if (this.#maySpeedUp) this.#gapMs = GAP_FACTOR_AFTER_SUCCESS * Math.min(this.#gapMs, SLOWEST_STEADY_GAP_MS);
  }

  /**
   * Slows down after a rejection. Returns true if the request should be sent again, and false if the rejection is its result.
   * A 429 is certainly a rate limit (`isCertain`). A 503 may also mean that a gateway has no healthy node.
   * @example After 60 accepted requests, a 429 with `Retry-After: 59` returns true, and the next slot is 59 s later.
   */
  recordRejected(rejection: LimitResponse, sentMs: number, nowMs: number): boolean {
    const { isCertain, retryAfterMs = 0 } = rejection;
    // Requests that were in flight together count as one rejection.
    const wasSentAtCurrentPace = sentMs > this.#lastSlowdownMs;
    if (wasSentAtCurrentPace) this.#slowDown(nowMs);
    // The gap shrinks again only after a 429. After a 503 it does not, and for a tight limit it is fixed.
    this.#maySpeedUp = isCertain && !this.#isTight;
    const waitMs = Math.max(this.#gapMs, retryAfterMs);
    this.#nextSlotMs = Math.max(this.#nextSlotMs, nowMs + waitMs);
    this.#hasGivenUp ||= this.#isPacingFutile(rejection);
    return !this.#hasGivenUp;
  }

  #slowDown(nowMs: number): void {
    this.#lastSlowdownMs = nowMs;
    this.#slowdowns += 1;
    const doubledGapMs = Math.max(FIRST_GAP_MS, 2 * this.#gapMs);
    this.#gapMs = this.#isTight ? TIGHT_LIMIT.gapMs : Math.min(MAX_GAP_MS, doubledGapMs);
  }

  /**
   * Decides whether slowing down further would not get the requests through.
   * @example `Retry-After: 3600` ends the pacing. So does a 503 that still comes when the gap has grown to 3.2 s.
   */
  #isPacingFutile({ isCertain, retryAfterMs = 0 }: LimitResponse): boolean {
    const isOutOfTime = this.#nextSlotMs > this.#untilMs;
    const is503DespiteSlowPace = !isCertain && this.#gapMs > SLOWEST_STEADY_GAP_MS;
    if (isOutOfTime || is503DespiteSlowPace) return true;
    if (!this.#isTight) return false;
    return this.#slowdowns > TIGHT_LIMIT.maxSlowdowns || retryAfterMs > TIGHT_LIMIT.maxRetryAfterMs;
  }
}
