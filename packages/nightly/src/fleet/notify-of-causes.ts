import type { Io } from 'aisbf-check/commands';
import { notifySecrets, Redactor } from 'aisbf-check/runs';
import { dueAlerts } from '../alerts/due-alerts.js';
import { sendThroughAll } from '../alerts/send-through-all.js';
import { episodesOf } from '../history/episodes.js';
import type { HistoryStore } from '../history/store.js';
import { causeEpisodesOf } from './cause-episodes.js';
import type { ClusterOutcome } from './cluster-outcome.js';
import type { FleetDocument } from './fleet-document-schema.js';
import type { Fleet } from './load-fleet.js';

/** A finished run of a fleet. */
export interface FleetRun {
  readonly fleet: Fleet;
  readonly outcomes: readonly ClusterOutcome[];
  readonly document: FleetDocument;
}

/** Sends one message for each cause that is new, more severe, spreading or resolved, however many clusters have it. */
export async function notifyOfCauses(
  { fleet, outcomes, document: { causes } }: FleetRun,
  failOn: 'error' | 'warning',
  store: HistoryStore,
  io: Io,
): Promise<void> {
  const { members, notify } = fleet;
  if (notify === undefined) return;
  const subjects = new Map(outcomes.map(({ cluster, run }) => [cluster, run?.summary.subject]));
  // All clusters ran with the same filter.
  const scope = [...subjects.values()].find((subject) => subject !== undefined)?.scope ?? '';
  const name = [fleet.name, scope].join(' ').trim();
  const clusters = members.map(({ name: cluster, addresses = [] }) => {
    const { id } = store.seriesOf(subjects.get(cluster) ?? { name: cluster, addresses, scope });
    return { cluster, episodes: episodesOf(store.runs(id, '')) };
  });
  const episodes = causeEpisodesOf(clusters).filter(({ severity }) => severity !== 'warning' || failOn === 'warning');
  const clustersOf = new Map(episodes.map((one) => [one.fingerprint, one.clusters]));
  const findings = new Map(causes.map((cause) => [cause.key, cause]));
  const { remindAfterHours } = notify;
  await sendThroughAll(
    { name, notify, redactor: new Redactor(notifySecrets(notify)) },
    (sent) =>
      dueAlerts(name, episodes, sent, { now: io.now(), remindAfterHours, findings }).map((alert) => ({
        ...alert,
        clusters: [...(clustersOf.get(alert.fingerprint) ?? [])],
      })),
    store,
    io,
  );
}
