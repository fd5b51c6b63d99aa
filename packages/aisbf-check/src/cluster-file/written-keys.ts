import { z } from 'zod';
import type { Cluster } from './cluster.js';
import { TIMEOUT_KEYS } from './timeouts.js';

const anyObject = z.record(z.string(), z.unknown()).catch({});
const writtenFile = z.object({ limits: anyObject, routes: z.array(anyObject).catch([]) });

/**
 * Returns the cluster with `declaredTimeouts` and `listsIdentities` filled in. These fields record which time-outs, and which routes'
 * lists of callers (`identities`), the user wrote in the file. After validation those values look the same as defaults.
 * @param written the parsed YAML, before validation and defaults
 */
export function withWrittenKeys(cluster: Cluster, written: unknown): Cluster {
  const { limits, routes } = writtenFile.parse(written);
  return {
    ...cluster,
    limits: { ...cluster.limits, declaredTimeouts: TIMEOUT_KEYS.filter((key) => key in limits) },
    routes: cluster.routes.map((route, index) => {
      const listsIdentities = routes[index]?.['identities'] !== undefined;
      return listsIdentities ? { ...route, listsIdentities } : route;
    }),
  };
}
