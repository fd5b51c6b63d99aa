import type { Convergence } from '../cluster-file/cluster.js';
import type { CheckContext } from './check.js';
import { isProductionName } from './production.js';

// Reads the settings for checks that make a test change, such as revoking a token, and wait until all nodes show it (converge).

/**
 * Nodes do not cache database lookups (see docs/internals/aisbf 2), so they show a change at once. The 5 seconds allow for
 * replication between databases.
 */
const DEFAULT_SETTINGS: Convergence = { withinSeconds: 5, inProduction: false };

const settingsOf = (ctx: CheckContext): Convergence => ctx.cluster.convergence ?? DEFAULT_SETTINGS;

/** Returns the time within which every node must show a change. */
export const convergenceWindowMs = (ctx: CheckContext): number => settingsOf(ctx).withinSeconds * 1000;

/** Returns why test changes are forbidden in this environment, or undefined. The permission to write is checked separately. */
export function whyChangesAreForbidden(ctx: CheckContext): string | undefined {
  const { environment } = ctx.cluster;
  // `legacyWrites` selects the rule of earlier versions, in which only the exact name counts as production.
  const isProduction = ctx.legacyWrites ? environment.toLowerCase() === 'production' : isProductionName(environment);
  if (!isProduction || settingsOf(ctx).inProduction) return undefined;
  return `changes are tried in labs and staging only, and this environment is called ${environment} (convergence.inProduction: true lifts that)`;
}
