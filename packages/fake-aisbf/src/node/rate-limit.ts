import type { AisbfConfig } from './config.js';

export interface RateLimited {
  /** Seconds until the oldest request leaves the window. */
  readonly retryAfter: number;
}

const windows = [
  { key: 'requests_per_minute', seconds: 60 },
  { key: 'requests_per_hour', seconds: 3600 },
] as const;

/** Remembers the times of recent requests, in a sliding window for each bucket. */
export class RequestWindows {
  private readonly requestTimes = new Map<string, readonly number[]>();

  /**
   * Counts a request, unless its bucket is full. A limit of 0 means unlimited.
   * @returns for a full bucket, the seconds until the oldest request leaves the window
   */
  count(bucket: string, limit: number, seconds: number, now: number = Date.now()): number | undefined {
    if (limit <= 0) return undefined;
    const timesInWindow = (this.requestTimes.get(bucket) ?? []).filter((time) => now - time < seconds * 1000);
    if (timesInWindow.length >= limit) {
      const oldestAgeSeconds = (now - (timesInWindow[0] ?? now)) / 1000;
      return Math.floor(seconds - oldestAgeSeconds) + 1;
    }
    this.requestTimes.set(bucket, [...timesInWindow, now]);
    return undefined;
  }
}

/** Limits clients by token or address. Counts are per process, so n nodes together allow n times the limit. */
export class RateLimiter {
  private readonly requests = new RequestWindows();

  constructor(private readonly settings: AisbfConfig['client_rate_limiting']) {}

  /** Counts a request. Returns how long the client must wait if it exceeds a limit, otherwise undefined. */
  check(path: string, client: string, now: number = Date.now()): RateLimited | undefined {
    const isExempt = path === '/health' || path === '/favicon.ico' || path.startsWith('/static/');
    if (!this.settings.enabled || isExempt) return undefined;
    const kind = /^\/(api|mcp)\//.test(path) || path === '/v1/models' ? 'api' : 'general';
    for (const { key, seconds } of windows) {
      const retryAfter = this.requests.count(`${kind}:${client}:${key}`, this.settings[kind][key], seconds, now);
      if (retryAfter !== undefined) return { retryAfter };
    }
    return undefined;
  }
}
