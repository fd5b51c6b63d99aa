/** Reads the choices that a cluster file declares about how the cluster is set up. They change what the checks expect. */

import type { Cluster } from '../cluster-file/cluster.js';
import { probedNodes } from './nodes.js';

/** True if the cluster file declares `authentication: false`, which means that no node checks tokens. */
export const isAuthenticationOff = ({ authentication }: Cluster): boolean => authentication === false;

/** The reason why a check that needs tokens or users does not apply to a cluster without authentication. */
export const AUTHENTICATION_OFF = 'authentication is off, as the cluster file declares';

export const isResponseCacheInMysql = ({ mysql }: Cluster): boolean => mysql?.responseCache === true;

export const hasStickySessions = ({ entry: balancer }: Cluster): boolean => balancer?.stickySessions === true;

/** Returns the number of worker processes that the cluster file declares for a node, if any. */
export const declaredWorkers = (cluster: Cluster, node: string): number | undefined =>
  probedNodes(cluster).find(({ id }) => id === node)?.workers;

export const declaresSeveralWorkers = (cluster: Cluster, node: string): boolean => (declaredWorkers(cluster, node) ?? 1) > 1;
