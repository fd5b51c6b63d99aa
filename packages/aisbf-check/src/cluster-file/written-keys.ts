import { z } from 'zod';
import type { Cluster } from './cluster.js';
import { TIMEOUT_KEYS } from './timeouts.js';

const anyObject = z.record(z.string(), z.unknown()).catch({});
const writtenFileSchema = z.object({ limits: anyObject, routes: z.array(anyObject).catch([]) });

/**
 * Records which values the user wrote in the cluster file, because after validation they cannot be told from defaults.
 * `declaredTimeouts` names the time-outs that the user set. `listsIdentities` marks each route whose `identities` the user listed.
 * @param written the parsed YAML, before validation and defaults
 */
export function withWrittenKeys(cluster: Cluster, written: unknown): Cluster {
  const { limits, routes } = writtenFileSchema.parse(written);
  return {
    ...cluster,
    limits: { ...cluster.limits, declaredTimeouts: TIMEOUT_KEYS.filter((key) => key in limits) },
    routes: cluster.routes.map((route, index) => {
      const listsIdentities = routes[index]?.['identities'] !== undefined;
      return listsIdentities ? { ...route, listsIdentities } : route;
    }),
  };
}
