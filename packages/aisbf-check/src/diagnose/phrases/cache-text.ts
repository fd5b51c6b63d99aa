import type { RunView } from '../../judge/run-view.js';
import { plural } from '../../model/plural.js';

export const CLEAR_RESPONSE_CACHE =
  'Log in as the admin, and clear the response cache at /dashboard/response-cache. To prevent old responses, clear it after each change of a route or model, or lower response_cache.ttl in aisbf.json. If the wrong response comes back, another environment may also cache under {prefix}. Then give each environment its own response_cache.redis_key_prefix.';

export function responsePrefixText({ ctx }: RunView): string {
  const prefix = ctx.cluster.redis?.responsePrefix;
  return prefix ? `the prefix "${prefix}"` : 'the same prefix';
}

const UNITS = [
  ['day', 86_400],
  ['hour', 3600],
  ['minute', 60],
] as const;

/** Examples: `45 seconds`, `3 hours`. */
export function ageText(ageMs: number): string {
  const seconds = ageMs / 1000;
  const [unit, size] = UNITS.find(([, unitSeconds]) => seconds >= 2 * unitSeconds) ?? ['second', 1];
  return plural(Math.round(seconds / size), unit);
}
