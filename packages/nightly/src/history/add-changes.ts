import { type ClusterState, changesBetween, type Finding, fingerprintOf, touchesAny, updatedState } from 'aisbf-check/runs';
import { groupBy } from 'es-toolkit';
import type { RunChange, RunSummary } from './run-summary.js';
import type { HistoryStore } from './store.js';

interface AddedRun {
  readonly summary: RunSummary;
  readonly state: ClusterState;
  readonly findings: readonly Finding[];
}

/**
 * Stores the cluster changes that each run detected. Runs are compared within their series. The history holds the last known state of each
 * series, so the files of earlier runs are not needed.
 * @param runs in chronological order
 */
export function storeClusterChanges(store: HistoryStore, runs: readonly AddedRun[]): void {
  const runsBySeries = groupBy(runs, ({ summary }) => store.seriesOf(summary.subject).id);
  for (const [series, seriesRuns] of Object.entries(runsBySeries)) {
    let knownState = store.state(series);
    const changes: RunChange[] = [];
    for (const { state, findings } of seriesRuns) {
      const detectedChanges = knownState === undefined ? [] : changesBetween(knownState, state);
      for (const change of detectedChanges) {
        const relatedFindings = findings.filter(({ culprits }) => touchesAny(change, culprits));
        changes.push({ ...change, findings: relatedFindings.map(fingerprintOf) });
      }
      knownState = updatedState(knownState, state);
    }
    if (knownState !== undefined) store.addChanges(series, changes, knownState);
  }
}
