import { words } from 'es-toolkit';

/** Matches `prod`, `prd` and `production` also inside a word (`euprod`), but not `product`, `producer` or `prodigy`. */
const PRODUCTION = /prod(?!uct(?!i)|uce|ig)|prd|\blive\b/;

/** Matches the names that say "not production": `preprod`, `non-prod`, `pre-production`, `not-live`, `reproduction`. */
const NOT_PRODUCTION = /(?:\b(?:pre|non|not) |pre|non|not|\bre)(?:prod|prd|live)/g;

/** Whether the name of an environment suggests production. In doubt it does: `prod-copy` and `live-test` count. */
export function isProductionName(environment: string): boolean {
  // `words` splits at capitals. The lower-cased spelling keeps `pRoD` in one piece, and the original one splits `euLive` into `eu live`.
  const spellings = [environment.toLowerCase(), environment].map((name) => words(name).join(' ').toLowerCase());
  return spellings.some((name) => PRODUCTION.test(name.replace(NOT_PRODUCTION, '')));
}
