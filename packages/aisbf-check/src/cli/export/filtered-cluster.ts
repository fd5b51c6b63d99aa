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

/** Converts the cluster to plain JSON, without 2 fields that an export must not hold. A secret is serialised as its name, not its value. */
const serialise = (cluster: Cluster): unknown => JSON.parse(JSON.stringify(omit(cluster, ['file', 'acceptedDifferences'])));

export function keptClusterValues(cluster: Cluster): readonly string[] {
  const keptValues: string[] = [];
  // `mapTexts` is used only to visit every string.
  mapTexts(serialise(cluster), (text, key) => {
    if (KEPT_KEYS.has(key)) keptValues.push(text);
    return text;
  });
  return keptValues;
}

export const filteredCluster = (cluster: Cluster, filter: WordFilter): unknown =>
  mapTexts(serialise(cluster), (text, key) => (KEPT_KEYS.has(key) ? text : filter.text(text)));
