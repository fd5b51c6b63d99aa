import { dirname } from 'node:path';
import { assessOnItsDay, type Check, readNamedRecord } from 'aisbf-check/runs';
import { attemptAsync } from 'es-toolkit';
import { trackFindingEpisodes } from './episodes.js';
import { summariseRun } from './run-summary.js';
import { ALL_TIME, type HistoryStore } from './store.js';

/**
 * Earlier versions did not store the facts that prove a removal. This reads them from the last record of each finding that those
 * versions left open. Without that record, the finding stays open until its tests pass.
 */
export async function backfillFacts(store: HistoryStore, series: string, checks: readonly Check[]): Promise<void> {
  const runs = store.runs(series, ALL_TIME);
  // The latest run may seem to resolve a finding only because the id of its node has passed to another node.
  const open = trackFindingEpisodes(runs).filter(({ until }) => until === null || until === runs.at(-1)?.at);
  for (const at of new Set(open.map(({ seen }) => seen))) {
    const file = store.fileWithoutFacts(series, at);
    if (file === undefined) continue;
    const [, summary] = await attemptAsync(async () => {
      const record = await readNamedRecord(file, dirname(store.file));
      return summariseRun(assessOnItsDay(record, checks), checks);
    });
    if (summary?.at === at) store.addFacts(file, summary);
  }
}
