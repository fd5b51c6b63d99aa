import { readdir } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import { orderBy } from 'es-toolkit';
import { addressesOf, type ClusterPlaces, isSameCluster } from '../../cluster-file/addresses.js';
import { withForwardSlashes } from '../../model/paths.js';
import type { RunStarted } from '../../record/events.js';
import { readStart } from '../../record/reader.js';

export interface StoredRun {
  readonly path: string;
  readonly start: RunStarted;
}

export async function runsIn(folder: string, cwd: string): Promise<readonly StoredRun[]> {
  const names = (await readdir(resolve(cwd, folder)).catch(() => [])).filter((name) => name.endsWith('.ndjson'));
  const runs: StoredRun[] = [];
  for (const path of names.map((name) => withForwardSlashes(join(folder, name)))) {
    const start = await readStart(resolve(cwd, path));
    if (start !== undefined) runs.push({ path, start });
  }
  return orderBy(runs, [({ start }) => start.at], ['desc']);
}

/** The addresses must match as well as the name, because another cluster may have the same name. */
export const isRunOf = (cluster: ClusterPlaces, { start }: StoredRun): boolean =>
  start.cluster.name === cluster.name && isSameCluster(start.cluster, cluster);

/** Returns true for a record written by `export`, which removes all addresses. */
export const isExport = ({ cluster }: RunStarted): boolean => addressesOf(cluster).length === 0;
