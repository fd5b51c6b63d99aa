import type { Io } from 'aisbf-check/commands';
import { fingerprintOf, notifySecrets, Redactor } from 'aisbf-check/runs';
import { dueAlerts } from '../alerts/due-alerts.js';
import { failedSpecsOf } from '../alerts/failed-specs.js';
import type { RunProblems } from '../alerts/run-problems.js';
import { type FindDueAlerts, sendAlertsToAllChannels } from '../alerts/send-through-all.js';
import { trackFindingEpisodes } from '../history/episodes.js';
import { ALL_TIME, type HistoryStore } from '../history/store.js';
import { mergeEpisodesByCause } from './cause-episodes.js';
import { causeKey } from './cause-key.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import type { FleetCause, FleetDocument } from './fleet-document-schema.js';
import type { Fleet } from './load-fleet.js';

export interface FleetRun {
  readonly fleet: Fleet;
  readonly outcomes: readonly ClusterOutcome[];
  readonly document: FleetDocument;
  readonly problems: RunProblems;
}

/** Returns what an alert says about a cause. It describes the cluster that is hit hardest, which comes first. */
function detailsOf({ key, clusters }: FleetCause, outcomes: readonly ClusterOutcome[]) {
  const { document, documentForAlerts } = outcomes.find(({ cluster }) => cluster === clusters[0]?.cluster)?.run ?? {};
  const index = document?.findings.findIndex((finding) => causeKey({ ...finding, fingerprint: fingerprintOf(finding) }) === key);
  const finding = documentForAlerts?.findings[index ?? -1];
  if (finding === undefined || documentForAlerts === undefined) return {};
  return { firstCheck: finding.firstCheck, next: finding.next, specs: failedSpecsOf(finding, documentForAlerts) };
}

export async function notifyOfCauses(
  { fleet, outcomes, document: { causes }, problems }: FleetRun,
  failOn: 'error' | 'warning',
  store: HistoryStore,
  io: Io,
): Promise<void> {
  const { members, notify } = fleet;
  if (notify === undefined) return;
  const historyKeysByCluster = new Map(outcomes.map(({ cluster, run }) => [cluster, run?.summary.subject]));
  // All clusters ran with the same filter, so any run can supply it.
  const scope = [...historyKeysByCluster.values()].find((historyKey) => historyKey !== undefined)?.scope ?? '';
  const name = [fleet.name, scope].join(' ').trim();
  const clusters = members.map(({ name, addresses = [] }) => {
    const historyKey = historyKeysByCluster.get(name) ?? { name, addresses, scope };
    const { id } = store.seriesOf(historyKey);
    return { cluster: name, episodes: trackFindingEpisodes(store.runs(id, ALL_TIME)) };
  });
  const episodes = mergeEpisodesByCause(clusters, failOn);
  // For a fleet, the `fingerprint` of an episode or alert is the `key` of its cause.
  const clustersByCause = new Map(episodes.map((episode) => [episode.fingerprint, episode.clusters]));
  const findings = new Map(causes.map((cause) => [cause.key, detailsOf(cause, outcomes)]));
  const { remindAfterHours } = notify;
  const findDueAlerts: FindDueAlerts = (sent) =>
    dueAlerts(name, episodes, sent, { now: io.now(), remindAfterHours, failOn, findings }).map((alert) => ({
      ...alert,
      clusters: [...(clustersByCause.get(alert.fingerprint) ?? [])],
    }));
  await sendAlertsToAllChannels({ name, notify, redactor: new Redactor(notifySecrets(notify)), problems }, findDueAlerts, store, io);
}
