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

  /** Counts a request, and returns a result only if it exceeds a limit. `/health` is never counted. */
  check(path: string, client: string, now: number = Date.now()): RateLimited | undefined {
    if (!this.settings.enabled || path === '/health' || path === '/favicon.ico' || path.startsWith('/static/')) return undefined;
    const kind = /^\/(api|mcp)\//.test(path) || path === '/v1/models' ? 'api' : 'general';
    for (const { key, seconds } of windows) {
      const bucket = `${kind}:${client}:${key}`;
      const within = (this.requestTimes.get(bucket) ?? []).filter((time) => now - time < seconds * 1000);
      const limit = this.settings[kind][key];
      if (limit <= 0) continue;
      if (within.length >= limit) return { retryAfter: Math.floor(((within[0] ?? now) - now) / 1000 + seconds) + 1 };
      this.requestTimes.set(bucket, [...within, now]);
    }
    return undefined;
  }
}
