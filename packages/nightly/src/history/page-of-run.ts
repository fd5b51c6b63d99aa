import { createHash } from 'node:crypto';
import { dirname, resolve } from 'node:path';
import { RECORDS_FOLDER } from 'aisbf-check/commands';
import { backfillAddresses } from './backfill-addresses.js';
import { areAllAddressesLocal } from './is-local.js';
import { openHistory } from './open-history.js';
import { claimPage, type PageOwner } from './page-owner.js';
import type { ClusterAndFilter } from './series.js';

const HASH_LENGTH = 8;

const pageNamed = (name: string): string => `${RECORDS_FOLDER}/${name.replace(/[^A-Za-z0-9._]+/g, '-')}.html`;

const MAIN_PAGE = pageNamed('report');

async function placeInHistory(subject: ClusterAndFilter, historyFile: string): Promise<{ id: string; isSideRun: boolean }> {
  using store = await openHistory(historyFile);
  await backfillAddresses(store, dirname(historyFile));
  const { id, scope } = store.seriesOf(subject);
  const mainSeriesId = store.firstCluster();
  const hasOtherMainSeries = mainSeriesId !== undefined && mainSeriesId !== id;
  return { id, isSideRun: hasOtherMainSeries && (scope !== '' || areAllAddressesLocal(subject.addresses)) };
}

/**
 * Returns the path of a run's HTML report. The main page belongs to the first cluster that writes it, and every other cluster gets a separate
 * file. So does a filtered run or a run in a local test lab, once the history has an unfiltered run.
 *
 * @param subject the run's cluster, and its filter such as `--node aisbf-3`
 */
export async function htmlReportPathFor(subject: ClusterAndFilter, historyFile: string, cwd: string): Promise<string> {
  const { name, addresses, scope } = subject;
  // A failure of the history is reported only if it still occurs after the run.
  const { id, isSideRun } = await placeInHistory(subject, historyFile).catch(() => ({ id: `${name} ${scope}`.trim(), isSideRun: false }));
  // People try a lab first, which must not keep the main page from their real cluster.
  const isEarlierLab = (owner: PageOwner): boolean => areAllAddressesLocal(owner.addresses) && !areAllAddressesLocal(addresses);
  if (!isSideRun && (await claimPage(resolve(cwd, MAIN_PAGE), subject, isEarlierLab))) return MAIN_PAGE;
  const ownPage = pageNamed(id);
  if (ownPage !== MAIN_PAGE && (await claimPage(resolve(cwd, ownPage), subject, () => false))) return ownPage;
  // Different ids can give the same file name, and separate histories can give the same id.
  const hash = createHash('sha256').update(`${id} ${addresses[0]}`).digest('hex');
  return pageNamed(`${id} ${hash.slice(0, HASH_LENGTH)}`);
}
