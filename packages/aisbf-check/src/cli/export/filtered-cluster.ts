import { omit } from 'es-toolkit';
import type { Cluster } from '../../cluster-file/cluster.js';
import { mapTexts } from './map-texts.js';
import type { WordFilter } from './word-filter.js';

/** Keys of the cluster file whose values are ids, or one of a few words: they are kept. */
const KEPT = new Set([
  ...['id', 'name', 'environment', 'contract', 'release', 'kind', 'username', 'scope', 'role', 'upstream', 'upstreamHeader'],
  ...['model', 'identities', 'schema', 'finding', 'culprits', 'require', 'allow', 'as', 'request', 'project', 'sql', 'expect', 'counted'],
  ...['by', 'source', 'cachePrefix', 'responsePrefix'],
]);

/** As a record has it: secrets are their names. Its place on the machine of the run is nobody's business, and an export has no comparison. */
const written = (cluster: Cluster): unknown => JSON.parse(JSON.stringify(omit(cluster, ['file', 'acceptedDifferences'])));

/** The ids of a cluster file, and whatever else an export of it keeps. */
export function idsOf(cluster: Cluster): readonly string[] {
  const ids: string[] = [];
  mapTexts(written(cluster), (text, key) => {
    if (KEPT.has(key)) ids.push(text);
    return text;
  });
  return ids;
}

/** The cluster without addresses, paths, names of secrets and remarks, as a record writes it. */
export const filteredCluster = (cluster: Cluster, filter: WordFilter): unknown =>
  mapTexts(written(cluster), (text, key) => (KEPT.has(key) ? text : filter.text(text)));
