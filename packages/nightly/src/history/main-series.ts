import type { Io } from 'aisbf-check/commands';
import { isLocal } from './is-local.js';
import type { HistoryStore, PastSeries } from './store.js';

/** Returns the id of the unfiltered series of the cluster file in the working directory, or undefined if there is no such file. */
async function seriesOfClusterFile(store: HistoryStore, io: Io): Promise<string | undefined> {
  const { addressesOf, clusterHere } = await import('aisbf-check/runs');
  const here = await clusterHere(io);
  return here === undefined ? undefined : store.seriesOf({ name: here.name, addresses: addressesOf(here), scope: '' }).id;
}

/**
 * Chooses the series (the runs of one cluster with the same filter) to show by default: that of the cluster file in the working directory, or else
 * the most recently run one. A local lab never displaces a remote cluster, or the cluster that had its name first.
 *
 * @param all the series that have a run, most recently run first
 */
export async function mainSeries(store: HistoryStore, all: readonly PastSeries[], io: Io): Promise<PastSeries | undefined> {
  // Reading the cluster file is the slowest step, so it is skipped if there is no choice.
  if (all.length < 2) return all[0];
  const configuredId = await seriesOfClusterFile(store, io);
  const unfiltered = all.filter(({ scope }) => scope === '');
  const [latest = all[0]] = [...unfiltered.filter(({ id }) => !isLocal(store.addressesOf(id))), ...unfiltered];
  return (
    unfiltered.find(({ id }) => id === configuredId) ??
    all.find(({ cluster }) => cluster === configuredId) ??
    unfiltered.find(({ id }) => id === latest?.name && isLocal(store.addressesOf(latest.id))) ??
    latest
  );
}
