import { z } from 'zod';
import type { Cluster } from './cluster.js';
import { TIMEOUT_KEYS } from './timeouts.js';

const anyObject = z.record(z.string(), z.unknown()).catch({});
const writtenFile = z.object({ limits: anyObject, routes: z.array(anyObject).catch([]) });

/**
 * Notes in the cluster which time-outs and route identities the user set explicitly. Otherwise they could not be distinguished from defaults.
 * @param written the parsed YAML, before validation and defaults
 */
export function withWrittenKeys(cluster: Cluster, written: unknown): Cluster {
  const { limits, routes } = writtenFile.parse(written);
  return {
    ...cluster,
    limits: { ...cluster.limits, declaredTimeouts: TIMEOUT_KEYS.filter((key) => key in limits) },
    routes: cluster.routes.map((route, index) =>
      routes[index]?.['identities'] === undefined ? route : { ...route, listsIdentities: true },
    ),
  };
}
