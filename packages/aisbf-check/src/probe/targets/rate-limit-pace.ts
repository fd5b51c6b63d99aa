import { type LimitResponse, MIN_BURST } from '../../contracts/client-limits.js';

const FIRST_GAP_MS = 50;
/** Longer than the window of a limit that counts refused requests, too. */
const MAX_GAP_MS = 12_800;
/** The gap after a request was admitted. An uncertain refusal that still comes at this pace is no rate limit. */
const CALM_GAP_MS = 1_600;
const SPEED_UP = 0.85;
/** From the first refusal on: two windows of a limit per minute. */
const MAX_SLOW_MS = 130_000;

/** A limit without room for a burst has to admit five requests a second. A tighter one is a finding. */
const TIGHT = { gapMs: 205, maxSlowdowns: 2, maxRetryAfterMs: 2_000 } as const;

/** How fast requests go to one place after it has refused one as too many. Times are milliseconds since the run began. */
export class Pace {
  #gapMs = 0;
  #nextMs = 0;
  #slowedAtMs = Number.NEGATIVE_INFINITY;
  #slowdowns = 0;
  #maySpeedUp = false;
  #hasGivenUp = false;
  readonly #untilMs: number;
  readonly #isTight: boolean;

  /** @param admitted how many requests the limit admitted before its first refusal */
  constructor(admitted: number, nowMs: number) {
    this.#isTight = admitted < MIN_BURST;
    this.#untilMs = nowMs + MAX_SLOW_MS;
  }

  /** Takes the next turn and returns 0, or returns how long it is until then. */
  take(nowMs: number): number {
    if (this.#hasGivenUp || nowMs > this.#untilMs) return 0;
    if (nowMs < this.#nextMs) return this.#nextMs - nowMs;
    this.#nextMs = nowMs + this.#gapMs;
    return 0;
  }

  admitted(): void {
    if (this.#maySpeedUp) this.#gapMs = SPEED_UP * Math.min(this.#gapMs, CALM_GAP_MS);
  }

  /** @returns whether to send the request again; if not, the refusal is its result */
  refused({ isCertain, retryAfterMs = 0 }: LimitResponse, sentMs: number, nowMs: number): boolean {
    // Requests that were under way together met the limit once.
    if (sentMs > this.#slowedAtMs) {
      this.#slowedAtMs = nowMs;
      this.#slowdowns += 1;
      this.#gapMs = this.#isTight ? TIGHT.gapMs : Math.min(MAX_GAP_MS, Math.max(FIRST_GAP_MS, 2 * this.#gapMs));
    }
    this.#maySpeedUp = isCertain && !this.#isTight;
    this.#nextMs = Math.max(this.#nextMs, nowMs + Math.max(this.#gapMs, retryAfterMs));
    const isTooTight = this.#isTight && (this.#slowdowns > TIGHT.maxSlowdowns || retryAfterMs > TIGHT.maxRetryAfterMs);
    this.#hasGivenUp ||= isTooTight || this.#nextMs > this.#untilMs || (!isCertain && this.#gapMs > CALM_GAP_MS);
    return !this.#hasGivenUp;
  }
}
