import { omit } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { mapTexts } from './map-texts.js';
import type { WordFilter } from './word-filter.js';

/** An export keeps the values of these cluster file keys, because they are ids or come from a fixed set. */
const KEPT_KEYS = new Set([
  ...['id', 'name', 'environment', 'contract', 'release', 'kind', 'username', 'scope', 'role', 'upstream', 'upstreamHeader'],
  ...['model', 'identities', 'schema', 'finding', 'culprits', 'require', 'allow', 'as', 'request', 'project', 'sql', 'expect', 'counted'],
  ...['by', 'source', 'cachePrefix', 'responsePrefix'],
]);

/** Serialises the cluster as a run record does, with names in place of secrets. It drops the local path and the settings of `--against`. */
const serialise = (cluster: Cluster): unknown => JSON.parse(JSON.stringify(omit(cluster, ['file', 'acceptedDifferences'])));

/** Returns the values that an export keeps from the cluster file, which are mostly ids. */
export function keptClusterValues(cluster: Cluster): readonly string[] {
  const ids: string[] = [];
  mapTexts(serialise(cluster), (text, key) => {
    if (KEPT_KEYS.has(key)) ids.push(text);
    return text;
  });
  return ids;
}

/** Anonymises the cluster for an export: addresses, paths, names of secrets and free text are replaced. */
export const filteredCluster = (cluster: Cluster, filter: WordFilter): unknown =>
  mapTexts(serialise(cluster), (text, key) => (KEPT_KEYS.has(key) ? text : filter.text(text)));
