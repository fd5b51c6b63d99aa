import type { IncomingHttpHeaders } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { ServiceError } from './service-error.js';

const MAX_ATTEMPTS = 3;
const FIRST_PAUSE_MS = 500;
/** GitHub's "secondary rate limit" means a wait of 1 minute, unless a header says otherwise. */
const SECONDARY_RATE_LIMIT_WAIT_MS = 60_000;

/**
 * The manual promises that sending to outside services takes at most 30 s in total. This limit leaves 2 s of that time to close connections and
 * to store what was delivered.
 */
const TIME_LIMIT_MS = 28_000;

/** A deadline after which sending stops, whether or not everything was delivered. */
export interface TimeLimit {
  readonly signal: AbortSignal;
  leftMs(): number;
}

export function startTimeLimit(ms = TIME_LIMIT_MS): TimeLimit {
  const end = performance.now() + ms;
  return { signal: AbortSignal.timeout(ms), leftMs: () => end - performance.now() };
}

/**
 * Returns how long a response tells the client to wait, or undefined if it does not say. `Retry-After` holds seconds or a date. GitHub may
 * instead send the time at which its limit resets, or only mention a secondary rate limit.
 * @see https://docs.slack.dev/apis/web-api/rate-limits
 * @see https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api, "Exceeding the rate limit"
 */
export function retryAfterMs(headers: IncomingHttpHeaders, body: string): number | undefined {
  // Use the server's clock, because ours may differ.
  const now = Date.parse(headers.date ?? '') || Date.now();
  const retryAfter = headers['retry-after'] ?? '';
  // Each of these 3 values is NaN if the response does not provide it.
  const retryAfterWaitMs = /^[\d.]+$/.test(retryAfter) ? Number(retryAfter) * 1000 : Date.parse(retryAfter) - now;
  const untilResetMs = headers['x-ratelimit-remaining'] === '0' ? Number(headers['x-ratelimit-reset']) * 1000 - now : Number.NaN;
  const secondaryLimitMs = /secondary rate limit/i.test(body) ? SECONDARY_RATE_LIMIT_WAIT_MS : Number.NaN;
  const wait = [retryAfterWaitMs, untilResetMs, secondaryLimitMs].find(Number.isFinite);
  return wait === undefined ? undefined : Math.max(wait, FIRST_PAUSE_MS);
}

/**
 * Retries `send` after temporary failures, and gives up if a wait would pass the deadline. If the service says how long to wait, that failure does
 * not count towards `MAX_ATTEMPTS`.
 */
export async function withRetries<T>(send: () => Promise<T>, limit: TimeLimit): Promise<T> {
  for (let failures = 0; ;) {
    try {
      return await send();
    } catch (error) {
      if (!(error instanceof ServiceError && error.failure.isTemporary)) throw error;
      if (error.failure.retryAfterMs === undefined) failures += 1;
      const waitMs = error.failure.retryAfterMs ?? FIRST_PAUSE_MS * failures;
      const isOutOfTime = limit.signal.aborted || waitMs >= limit.leftMs();
      if (failures === MAX_ATTEMPTS || isOutOfTime) throw error;
      await pause(waitMs);
    }
  }
}
