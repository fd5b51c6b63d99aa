import type { Cluster } from '../cluster-file/cluster.js';
import { probedNodes } from './nodes.js';

export const isAuthenticationOff = ({ authentication }: Cluster): boolean => authentication === false;

export const AUTHENTICATION_OFF = 'authentication is off, as the cluster file declares';

export const isResponseCacheInMysql = ({ mysql }: Cluster): boolean => mysql?.responseCache === true;

export const hasStickySessions = ({ entry }: Cluster): boolean => entry?.stickySessions === true;

export const declaredWorkers = (cluster: Cluster, node: string): number | undefined =>
  probedNodes(cluster).find(({ id }) => id === node)?.workers;

export const declaresSeveralWorkers = (cluster: Cluster, node: string): boolean => (declaredWorkers(cluster, node) ?? 1) > 1;
