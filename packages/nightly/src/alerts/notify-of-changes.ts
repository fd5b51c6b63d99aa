import { type Cluster, type Finding, fingerprintOf } from 'aisbf-check';
import type { Io } from 'aisbf-check/commands';
import { Redactor, secretsOf } from 'aisbf-check/runs';
import { trackFindingEpisodes } from '../history/episodes.js';
import type { ClusterAndFilter } from '../history/series.js';
import { ALL_TIME, type HistoryStore } from '../history/store.js';
import { dueAlerts } from './due-alerts.js';
import { type DueFor, sendAlertsToAllChannels } from './send-through-all.js';

/** The latest run of a cluster. */
export interface LatestRun {
  readonly cluster: Cluster;
  /** The cluster's name and addresses and the run's filter, by which the history finds comparable runs. */
  readonly subject: ClusterAndFilter;
  readonly found: readonly Finding[];
  /** Warnings send messages only if they fail the run. */
  readonly failOn: 'error' | 'warning';
}

/**
 * A waiver makes a finding acceptable until a date. After that date, the run also has a `waiver-expired` finding. Given the fingerprint (the
 * stable key) of such a finding, this returns the id of the finding that was waived. Otherwise it returns undefined.
 */
const expiredWaiverTarget = (fingerprint: string): string | undefined => /^waiver-expired: (\S+)/.exec(fingerprint)?.[1];

/** Sends alerts for what changed through each channel under `notify:`. An expired waiver and the finding that it covered send one message. */
export async function notifyOfChanges({ cluster, subject, found, failOn }: LatestRun, store: HistoryStore, io: Io): Promise<void> {
  const { notify } = cluster;
  if (notify === undefined) return;
  // The history keeps a separate series of runs for each filter (such as `--node`), so a filtered run has its own alerts.
  const { id: name } = store.seriesOf(subject);
  const findings = new Map(found.map((finding) => [fingerprintOf(finding), finding]));
  const unwaivedIds = new Set(found.filter(({ waived }) => waived === null).map(({ id }) => id));
  const duplicatesAnotherAlert = (fingerprint: string): boolean => {
    const formerlyWaivedId = expiredWaiverTarget(fingerprint);
    return formerlyWaivedId !== undefined && unwaivedIds.has(formerlyWaivedId);
  };
  // An episode is one continuous occurrence of a finding.
  const episodes = trackFindingEpisodes(store.runs(name, ALL_TIME))
    .filter(({ severity }) => severity !== 'warning' || failOn === 'warning')
    .filter(({ fingerprint }) => !duplicatesAnotherAlert(fingerprint));
  const { remindAfterHours } = notify;
  const dueFor: DueFor = (sent) => dueAlerts(name, episodes, sent, { now: io.now(), remindAfterHours, findings });
  await sendAlertsToAllChannels({ name, notify, redactor: new Redactor(secretsOf(cluster)) }, dueFor, store, io);
}
