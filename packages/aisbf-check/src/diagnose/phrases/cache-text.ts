import { plural } from '../../judge/result-queries.js';

export const CLEAR_RESPONSE_CACHE =
  'Clear the response cache at /dashboard/response-cache, logged in as the admin. Do this whenever a route or model changes, or lower response_cache.ttl in aisbf.json.';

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
