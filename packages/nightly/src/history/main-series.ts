import type { Io } from 'aisbf-check/commands';
import { areAllAddressesLocal } from './is-local.js';
import type { HistoryStore, PastSeries } from './store.js';

const UNFILTERED = '';

async function seriesOfClusterFile(store: HistoryStore, io: Io): Promise<string | undefined> {
  const { addressesOf, clusterHere } = await import('aisbf-check/runs');
  const declared = await clusterHere(io);
  if (declared === undefined) return undefined;
  return store.seriesOf({ name: declared.name, addresses: addressesOf(declared), scope: UNFILTERED }).id;
}

/**
 * Chooses the series to show by default: the series of the cluster file in the working directory, or else the most recently run one.
 * Unfiltered series are preferred, and so are remote clusters, because a local cluster is probably a test lab.
 *
 * @param all the series that have a run, most recently run first
 */
export async function chooseDefaultSeries(store: HistoryStore, all: readonly PastSeries[], io: Io): Promise<PastSeries | undefined> {
  // Reading the cluster file is the slowest step, so it is skipped if there is no choice.
  if (all.length < 2) return all[0];
  const configuredId = await seriesOfClusterFile(store, io);
  const unfiltered = all.filter(({ scope }) => scope === UNFILTERED);
  // If the configured cluster has only filtered series, one of them is used. Their `cluster` field holds the id of the unfiltered series.
  const configured = unfiltered.find(({ id }) => id === configuredId) ?? all.find(({ cluster }) => cluster === configuredId);
  if (configured !== undefined) return configured;

  const isLocalSeries = ({ id }: PastSeries): boolean => areAllAddressesLocal(store.addressesOf(id));
  const latestRemote = unfiltered.find((series) => !isLocalSeries(series));
  const latest = latestRemote ?? unfiltered[0] ?? all[0];
  if (latest === undefined || !isLocalSeries(latest)) return latest;
  // A local lab may have reused the name of another cluster. The first cluster with a name has that name as its id, and is preferred.
  return unfiltered.find(({ id }) => id === latest.name) ?? latest;
}
