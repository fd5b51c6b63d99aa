import { type Cluster, type Finding, fingerprintOf } from 'aisbf-check';
import type { Io } from 'aisbf-check/commands';
import { Redactor, secretsOf } from 'aisbf-check/runs';
import { episodesOf } from '../history/episodes.js';
import type { RunSubject } from '../history/series.js';
import type { HistoryStore } from '../history/store.js';
import { dueAlerts } from './due-alerts.js';
import { type DueFor, sendThroughAll } from './send-through-all.js';

/** The latest run of a cluster. */
export interface LatestRun {
  readonly cluster: Cluster;
  readonly subject: RunSubject;
  readonly found: readonly Finding[];
  /** Warnings send messages only if they fail the run. */
  readonly failOn: 'error' | 'warning';
}

/** Returns the id of the finding whose waiver expired, given the fingerprint of a `waiver-expired` finding. Otherwise undefined. */
const expiredWaiverTarget = (fingerprint: string): string | undefined => /^waiver-expired: (\S+)/.exec(fingerprint)?.[1];

/** Sends alerts for what changed through each channel under `notify:`. An expired waiver and the finding that it covered send one message. */
export async function notifyOfChanges({ cluster, subject, found, failOn }: LatestRun, store: HistoryStore, io: Io): Promise<void> {
  const { notify } = cluster;
  if (notify === undefined) return;
  // A filtered run (such as `--node`) has its own series, so its alerts are separate from those of the whole cluster.
  const { id: name } = store.seriesOf(subject);
  const findings = new Map(found.map((finding) => [fingerprintOf(finding), finding]));
  const unwaivedIds = new Set(found.flatMap(({ id, waived }) => (waived === null ? [id] : [])));
  const episodes = episodesOf(store.runs(name, '')).filter(
    ({ severity, fingerprint }) =>
      (severity !== 'warning' || failOn === 'warning') && !unwaivedIds.has(expiredWaiverTarget(fingerprint) ?? ''),
  );
  const { remindAfterHours } = notify;
  const dueFor: DueFor = (sent) => dueAlerts(name, episodes, sent, { now: io.now(), remindAfterHours, findings });
  await sendThroughAll({ name, notify, redactor: new Redactor(secretsOf(cluster)) }, dueFor, store, io);
}
