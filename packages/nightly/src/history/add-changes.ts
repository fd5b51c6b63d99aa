import { type Finding, fingerprintOf } from 'aisbf-check';
import { type ClusterState, changesBetween, touchesAny, updatedState } from 'aisbf-check/runs';
import { groupBy } from 'es-toolkit';
import type { RunChange, RunSummary } from './run-summary.js';
import type { HistoryStore } from './store.js';

interface AddedRun {
  readonly summary: RunSummary;
  readonly state: ClusterState;
  readonly findings: readonly Finding[];
}

/**
 * Stores the cluster changes that each run detected. The history holds the last known state of each series, so no earlier record is needed.
 *
 * @param runs in chronological order
 */
export function addChanges(store: HistoryStore, runs: readonly AddedRun[]): void {
  for (const [series, seriesRuns] of Object.entries(groupBy(runs, ({ summary }) => store.seriesOf(summary.subject).id))) {
    let known = store.state(series);
    const changes: RunChange[] = [];
    for (const { state, findings } of seriesRuns) {
      for (const change of known === undefined ? [] : changesBetween(known, state))
        changes.push({ ...change, findings: findings.filter(({ culprits }) => touchesAny(change, culprits)).map(fingerprintOf) });
      known = updatedState(known, state);
    }
    if (known !== undefined) store.addChanges(series, changes, known);
  }
}
