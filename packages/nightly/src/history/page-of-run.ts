import { dirname, join } from 'node:path';
import { isLocal } from './is-local.js';
import { learnAddresses } from './learn-addresses.js';
import type { RunSubject } from './series.js';
import { HistoryStore } from './store.js';

/** The path of a cluster's main HTML report, relative to the working directory. */
export const CLUSTER_PAGE = 'reports/report.html';

const fileName = (id: string): string => `${id.replace(/[^A-Za-z0-9._]+/g, '-')}.html`;

/**
 * Returns the path of a run's HTML report. Readers expect the main report to show the whole cluster, so once the history has one, filtered runs and
 * local labs write separate files.
 *
 * @param historyFile the history in the folder of the run's record
 */
export async function pageOfRun(subject: RunSubject, historyFile: string): Promise<string> {
  using store = new HistoryStore(historyFile);
  await learnAddresses(store, dirname(historyFile));
  const { id, scope } = store.seriesOf(subject);
  const first = store.firstCluster();
  const needsSeparateFile = first !== undefined && first !== id && (scope !== '' || isLocal(subject.addresses));
  return needsSeparateFile ? join(dirname(CLUSTER_PAGE), fileName(id)) : CLUSTER_PAGE;
}
