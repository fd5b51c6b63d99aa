import { dirname, join } from 'node:path';
import { backfillAddresses } from './backfill-addresses.js';
import { areAllAddressesLocal } from './is-local.js';
import type { ClusterAndFilter } from './series.js';
import { HistoryStore } from './store.js';

/** The path of a cluster's main HTML report, relative to the working directory. */
export const CLUSTER_PAGE = 'reports/report.html';

const fileName = (id: string): string => `${id.replace(/[^A-Za-z0-9._]+/g, '-')}.html`;

/**
 * Returns the path of a run's HTML report. Readers expect the main report to show the whole cluster. So once the history contains an unfiltered
 * run, filtered runs and local test labs write separate files.
 *
 * @param subject the run's cluster and filter
 * @param historyFile the path of the history database, which lies beside the saved runs
 */
export async function htmlReportPathFor(subject: ClusterAndFilter, historyFile: string): Promise<string> {
  using store = new HistoryStore(historyFile);
  await backfillAddresses(store, dirname(historyFile));
  const { id, scope: filter } = store.seriesOf(subject);
  const mainClusterId = store.firstCluster();
  const mainReportIsTaken = mainClusterId !== undefined && mainClusterId !== id;
  const isFiltered = filter !== '';
  const needsSeparateFile = mainReportIsTaken && (isFiltered || areAllAddressesLocal(subject.addresses));
  return needsSeparateFile ? join(dirname(CLUSTER_PAGE), fileName(id)) : CLUSTER_PAGE;
}
