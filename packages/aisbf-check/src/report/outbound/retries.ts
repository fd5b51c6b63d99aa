import type { IncomingHttpHeaders } from 'node:http';
import { setTimeout as pause } from 'node:timers/promises';
import { ServiceError } from './service-error.js';

const MAX_ATTEMPTS = 3;
const FIRST_PAUSE_MS = 500;

/** All concurrent deliveries share this limit. It leaves 2 s of the documented 30 s to close connections and store what was delivered. */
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
 * Returns how long a response tells the client to wait. `Retry-After` holds seconds (Slack, GitHub) or a date. GitHub may instead send the time at which
 * its limit resets, or only mention a secondary rate limit, which means 1 minute (https://docs.slack.dev/apis/web-api/rate-limits;
 * https://docs.github.com/en/rest/using-the-rest-api/rate-limits-for-the-rest-api, "Exceeding the rate limit").
 */
export function retryAfterMs(headers: IncomingHttpHeaders, body: string): number | undefined {
  // Use the server's clock, because ours may differ.
  const now = Date.parse(headers.date ?? '') || Date.now();
  const after = headers['retry-after'] ?? '';
  const waits = [
    /^[\d.]+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - now,
    headers['x-ratelimit-remaining'] === '0' ? Number(headers['x-ratelimit-reset']) * 1000 - now : Number.NaN,
    /secondary rate limit/i.test(body) ? 60_000 : Number.NaN,
  ];
  const wait = waits.find(Number.isFinite);
  return wait === undefined ? undefined : Math.max(wait, FIRST_PAUSE_MS);
}

/** Retries `send` after temporary failures. A wait that the service requested does not count as an attempt. Gives up if a wait would pass the deadline. */
export async function withRetries<T>(send: () => Promise<T>, limit: TimeLimit): Promise<T> {
  for (let failures = 0; ; ) {
    try {
      return await send();
    } catch (error) {
      if (!(error instanceof ServiceError && error.failure.isTemporary)) throw error;
      if (error.failure.retryAfterMs === undefined) failures += 1;
      const waitMs = error.failure.retryAfterMs ?? FIRST_PAUSE_MS * failures;
      if (failures === MAX_ATTEMPTS || limit.signal.aborted || waitMs >= limit.leftMs()) throw error;
      await pause(waitMs);
    }
  }
}
