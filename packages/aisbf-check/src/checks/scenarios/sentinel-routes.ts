import type { Cluster } from '../../cluster-file/cluster.js';
import type { Contract } from '../../contracts/contract.js';
import { globalIdentities } from '../core/nodes.js';

const DIRECT_MODEL_KINDS: readonly string[] = ['provider', 'user-provider'];

/**
 * Returns the routes whose providers no declared identity can list. To protect the providers, such a route is first tried on a single node,
 * the sentinel. `failoverShows` is true if Redis is declared, where a failed member shows as a cooldown key.
 */
export function sentinelFirst(
  cluster: Cluster,
  contract: Contract,
): { readonly routes: readonly string[]; readonly failoverShows: boolean } {
  const hasUnknownProviders = (kind: string): boolean =>
    !DIRECT_MODEL_KINDS.includes(kind) && (kind.startsWith('user-') || globalIdentities(cluster).length === 0);
  const routes = cluster.routes
    .filter(({ model }) => hasUnknownProviders(contract.parseModel(model)?.kind ?? 'provider'))
    .map(({ id }) => id);
  return { routes, failoverShows: cluster.redis !== undefined };
}
