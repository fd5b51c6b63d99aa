import type { Io } from 'aisbf-check/commands';
import { type Cluster, type Document, type Finding, fingerprintOf, Redactor, secretsOf, type TimeLimit } from 'aisbf-check/runs';
import { trackFindingEpisodes } from '../history/episodes.js';
import type { ClusterAndFilter } from '../history/series.js';
import { ALL_TIME, type HistoryStore } from '../history/store.js';
import { dueAlerts } from './due-alerts.js';
import { failedSpecsOf } from './failed-specs.js';
import type { RunProblems } from './run-problems.js';
import { type FindDueAlerts, sendAlertsToAllChannels } from './send-through-all.js';

export interface LatestRun {
  readonly cluster: Cluster;
  readonly subject: ClusterAndFilter;
  /** The report, as another service may see it. */
  readonly document: Document;
  /** Findings of a lower severity open no alert. */
  readonly failOn: 'error' | 'warning';
  readonly problems: RunProblems;
}

/** Returns the FINDING_ID of a fingerprint `waiver-expired: FINDING_ID`. */
const findingIdOfExpiredWaiver = (fingerprint: string): string | undefined => /^waiver-expired: (\S+)/.exec(fingerprint)?.[1];

export async function notifyOfChanges(run: LatestRun, store: HistoryStore, io: Io, limit?: TimeLimit): Promise<void> {
  const { cluster, document, failOn, problems } = run;
  const { notify } = cluster;
  if (notify === undefined) return;
  // The history keeps a separate series of runs for each filter (such as `--node`), so a filtered run has its own alerts.
  const { id: seriesId } = store.seriesOf(run.subject);
  const withFailedSpecs = (finding: Finding) => ({ ...finding, specs: failedSpecsOf(finding, document) });
  const findingsByFingerprint = new Map([
    ...document.findings.flatMap((finding) => (finding.replaces ?? []).map((replaced) => [replaced, withFailedSpecs(finding)] as const)),
    ...document.findings.map((finding) => [fingerprintOf(finding), withFailedSpecs(finding)] as const),
  ]);
  const unwaivedIds = new Set(document.findings.filter(({ waived }) => waived === null).map(({ id }) => id));
  // An expired waiver needs no alert if the formerly waived finding gets its own alert.
  const duplicatesAnotherAlert = (fingerprint: string): boolean => {
    const formerlyWaivedId = findingIdOfExpiredWaiver(fingerprint);
    return formerlyWaivedId !== undefined && unwaivedIds.has(formerlyWaivedId);
  };
  const episodes = trackFindingEpisodes(store.runs(seriesId, ALL_TIME)).filter(({ fingerprint }) => !duplicatesAnotherAlert(fingerprint));
  const { remindAfterHours } = notify;
  const findDueAlerts: FindDueAlerts = (sent) =>
    dueAlerts(seriesId, episodes, sent, { now: io.now(), remindAfterHours, failOn, findings: findingsByFingerprint });
  await sendAlertsToAllChannels(
    { name: seriesId, notify, redactor: new Redactor(secretsOf(cluster)), problems },
    findDueAlerts,
    store,
    io,
    limit,
  );
}
