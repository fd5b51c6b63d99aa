import type { AisbfConfig } from './config.js';

export interface RateLimited {
  /** Seconds until the oldest request leaves the window. */
  readonly retryAfter: number;
}

const windows = [
  { key: 'requests_per_minute', seconds: 60 },
  { key: 'requests_per_hour', seconds: 3600 },
] as const;

/** Limits clients by token or address. Counts are per process, so n nodes together allow n times the limit. */
export class RateLimiter {
  private readonly requestTimes = new Map<string, readonly number[]>();

  constructor(private readonly settings: AisbfConfig['client_rate_limiting']) {}

  /** Counts a request. Returns how long the client must wait if it exceeds a limit, otherwise undefined. */
  check(path: string, client: string, now: number = Date.now()): RateLimited | undefined {
    const isExempt = path === '/health' || path === '/favicon.ico' || path.startsWith('/static/');
    if (!this.settings.enabled || isExempt) return undefined;
    const kind = /^\/(api|mcp)\//.test(path) || path === '/v1/models' ? 'api' : 'general';
    for (const { key, seconds } of windows) {
      const bucket = `${kind}:${client}:${key}`;
      const timesInWindow = (this.requestTimes.get(bucket) ?? []).filter((time) => now - time < seconds * 1000);
      const limit = this.settings[kind][key];
      const isUnlimited = limit <= 0;
      if (isUnlimited) continue;
      if (timesInWindow.length >= limit) {
        const oldestAgeSeconds = (now - (timesInWindow[0] ?? now)) / 1000;
        return { retryAfter: Math.floor(seconds - oldestAgeSeconds) + 1 };
      }
      this.requestTimes.set(bucket, [...timesInWindow, now]);
    }
    return undefined;
  }
}
