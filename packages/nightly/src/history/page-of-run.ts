import { dirname, join } from 'node:path';
import { backfillAddresses } from './backfill-addresses.js';
import { areAllAddressesLocal } from './is-local.js';
import { openHistory } from './open-history.js';
import type { ClusterAndFilter } from './series.js';

export const CLUSTER_PAGE = 'reports/report.html';

const fileName = (id: string): string => `${id.replace(/[^A-Za-z0-9._]+/g, '-')}.html`;

/**
 * Returns the path of a run's HTML report. The main report should show the whole cluster, so a filtered run or a run in a local test lab
 * gets a separate file. The exception is a history without any unfiltered run: every run then writes the main report.
 *
 * @param clusterAndFilter the run's cluster, and its filter such as `--node aisbf-3`
 * @param historyFile the path of the history database, which lies beside the saved runs
 */
export async function htmlReportPathFor(clusterAndFilter: ClusterAndFilter, historyFile: string): Promise<string> {
  using store = await openHistory(historyFile);
  await backfillAddresses(store, dirname(historyFile));
  const { id, scope } = store.seriesOf(clusterAndFilter);
  // The main report belongs to the cluster with the earliest unfiltered run.
  const mainSeriesId = store.firstCluster();
  const mainReportIsTaken = mainSeriesId !== undefined && mainSeriesId !== id;
  const isFiltered = scope !== '';
  const needsSeparateFile = mainReportIsTaken && (isFiltered || areAllAddressesLocal(clusterAndFilter.addresses));
  return needsSeparateFile ? join(dirname(CLUSTER_PAGE), fileName(id)) : CLUSTER_PAGE;
}
