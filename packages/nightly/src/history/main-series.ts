import type { Io } from 'aisbf-check/commands';
import { areAllAddressesLocal } from './is-local.js';
import type { HistoryStore, PastSeries } from './store.js';

// A "series" is the runs of one cluster with the same filter. Its `scope` is that filter as text, such as `--node aisbf-3`.

const UNFILTERED = '';

/** Returns the id of the unfiltered series of the cluster file in the working directory, or undefined if there is no such file. */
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
  const configured = unfiltered.find(({ id }) => id === configuredId) ?? all.find(({ cluster }) => cluster === configuredId);
  if (configured !== undefined) return configured;

  const isLocalSeries = ({ id }: PastSeries): boolean => areAllAddressesLocal(store.addressesOf(id));
  const latestRemote = unfiltered.find((series) => !isLocalSeries(series));
  const latest = latestRemote ?? unfiltered[0] ?? all[0];
  if (latest === undefined || !isLocalSeries(latest)) return latest;
  // A local lab may have reused a name. The cluster that had the name first, whose id is the bare name, is then preferred.
  return unfiltered.find(({ id }) => id === latest.name) ?? latest;
}
