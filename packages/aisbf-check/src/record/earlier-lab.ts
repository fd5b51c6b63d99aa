import type { Cluster } from '../cluster-file/cluster.js';
import type { RunStarted } from './events.js';

const VERSIONS_WITHOUT_MARK = ['0.1.0', '0.1.1'];

/** `lab --cluster` gave its copy of a cluster file all of these traits. */
const isLabCopy = ({ allow, convergence, file, nodes, identities }: Cluster): boolean =>
  allow.join() === 'spends,mutates,harm' &&
  convergence?.inProduction === true &&
  file === undefined &&
  nodes.every(({ url }) => url.startsWith('http://127.')) &&
  identities.every(({ token }) => token.name.startsWith('AISBF_TOKEN_'));

/** Marks the record of a lab that an earlier version wrote, so that its reports do not repeat the lab's permissions. */
export function withEarlierLabMarked(started: RunStarted): RunStarted {
  const { cluster, tool } = started;
  if (cluster.lab !== undefined || !VERSIONS_WITHOUT_MARK.includes(tool) || !isLabCopy(cluster)) return started;
  // The record does not say which file was copied.
  return { ...started, cluster: { ...cluster, lab: { options: { cluster: ['aisbf-check.yaml'] } } } };
}
