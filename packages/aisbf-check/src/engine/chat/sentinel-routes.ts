import type { Cluster } from '../../cluster-file/cluster.js';
import type { Contract } from '../../contracts/contract.js';
import { routesOf } from '../declared-routes.js';
import { globalIdentities } from '../nodes.js';
import { providerRoutingKind } from '../probes/chat.js';

/**
 * Returns the routes whose providers no declared identity can list. To protect the providers, such a route is first tried on a single node,
 * the sentinel.
 *
 * `failoverShows` says whether the run can notice a provider that failed while another one took over the chat. That needs Redis, where the
 * failed provider gets a cooldown key.
 */
export function routesNeedingSentinel(
  cluster: Cluster,
  contract: Contract,
): { readonly routes: readonly string[]; readonly failoverShows: boolean } {
  const hasUnknownProviders = (name: string): boolean => {
    const model = contract.parseModel(name);
    if (model === undefined || providerRoutingKind(model) === 'direct') return false;
    // No listing has the providers of a user's own route, and only a global identity may list those of the other routes.
    return model.kind.startsWith('user-') || globalIdentities(cluster).length === 0;
  };
  const routes = routesOf({ cluster })
    .filter(({ model }) => hasUnknownProviders(model))
    .map(({ id }) => id);
  return { routes, failoverShows: cluster.redis !== undefined };
}
