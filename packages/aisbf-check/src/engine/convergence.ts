import type { Convergence } from '../cluster-file/cluster.js';
import type { CheckContext } from './check.js';
import { isProductionName } from './production.js';

/**
 * Nodes do not cache database lookups (see docs/internals/aisbf 2), so they show a change at once. The 5 seconds allow for
 * replication between databases.
 */
const DEFAULT_SETTINGS: Convergence = { withinSeconds: 5, inProduction: false };

const settingsOf = (ctx: CheckContext): Convergence => ctx.cluster.convergence ?? DEFAULT_SETTINGS;

export const convergenceWindowMs = (ctx: CheckContext): number => settingsOf(ctx).withinSeconds * 1000;

/** Returns why test changes are forbidden in this environment, or undefined. The permission to write is checked separately. */
export function whyChangesAreForbidden(ctx: CheckContext): string | undefined {
  const { environment } = ctx.cluster;
  const isProduction = ctx.legacyWrites ? environment.toLowerCase() === 'production' : isProductionName(environment);
  if (!isProduction || settingsOf(ctx).inProduction) return undefined;
  return `changes are only tested in labs and staging, and this environment is ${environment} (set convergence.inProduction: true to allow them)`;
}
