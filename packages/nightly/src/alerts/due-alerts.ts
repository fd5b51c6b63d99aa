import { changeLines } from 'aisbf-check/commands';
import { type Finding, severityRank } from 'aisbf-check/runs';
import { uniqBy } from 'es-toolkit';
import { type FindingEpisode, isLastingWarning } from '../history/episodes.js';
import type { Alert, AlertKind } from './alert-schema.js';
import type { SentAlert } from './sent-alert.js';

export interface AlertEpisode extends FindingEpisode {
  /** For a fleet: the time at which each cluster was first affected, in ISO 8601. */
  readonly starts?: readonly string[];
}

interface AlertRules {
  readonly now: Date;
  readonly remindAfterHours: number;
  /** With `error`, a warning opens no alert and sends no reminder. It still closes an alert that is open. */
  readonly failOn?: 'error' | 'warning';
  /** The findings of the latest run, by fingerprint. */
  readonly findings: ReadonlyMap<
    string,
    Partial<Pick<Finding, 'firstCheck' | 'next' | 'changes' | 'changesCommand'>> & Pick<Alert, 'specs'>
  >;
}

const HOUR_MS = 3_600_000;

/**
 * Returns whether the number of affected clusters has at least doubled since the last alert. This threshold keeps the messages few.
 * @param starts the time at which each cluster was first affected
 */
function isSpreading(starts: readonly string[], lastAlertAt: string): boolean {
  const newlyAffected = starts.filter((start) => start > lastAlertAt).length;
  const previouslyAffected = starts.length - newlyAffected;
  return newlyAffected > 0 && newlyAffected >= previouslyAffected;
}

function dueAlertKind(
  { until, untestedSince, severity, isWaived, starts = [] }: AlertEpisode,
  lastAlert: SentAlert | undefined,
  { now, remindAfterHours, failOn }: AlertRules,
): AlertKind | undefined {
  const isOpen = lastAlert !== undefined && lastAlert.kind !== 'resolved';
  const hasEnded = until !== null;
  if (hasEnded) return isOpen ? 'resolved' : undefined;
  const wasUntested = lastAlert?.kind === 'untested';
  if (untestedSince !== undefined) return isOpen && !wasUntested ? 'untested' : undefined;
  if (isWaived || (severity === 'warning' && failOn === 'error')) return undefined;
  if (!isOpen || wasUntested) return 'new';
  if (severityRank(severity) > severityRank(lastAlert.severity)) return 'worse';
  if (isSpreading(starts, lastAlert.at)) return 'spreading';
  return now.getTime() - Date.parse(lastAlert.at) >= remindAfterHours * HOUR_MS ? 'reminder' : undefined;
}

/**
 * Returns the alerts to send now: one for each finding that is new, worse, spreading, resolved, no longer tested or due for a reminder.
 * Waived findings send none.
 * @param episodes sorted so that the latest episode of each finding comes first
 * @param sent the alerts that the notification channel has accepted. An alert that failed is not among them, so it becomes due again.
 */
export function dueAlerts(
  cluster: string,
  episodes: readonly AlertEpisode[],
  sent: readonly SentAlert[],
  rules: AlertRules,
): readonly Alert[] {
  const lastAlertOf = ({ fingerprint }: AlertEpisode) => sent.find((one) => one.fingerprint === fingerprint);
  // A warning that nobody was told about must not hide an earlier episode, whose resolution may still be due.
  const isUnannounced = (episode: AlertEpisode): boolean =>
    rules.failOn === 'error' && isLastingWarning(episode) && lastAlertOf(episode)?.severity !== 'warning';
  const latestEpisodes = uniqBy(
    episodes.filter((episode) => !isUnannounced(episode)),
    ({ fingerprint }) => fingerprint,
  );
  return latestEpisodes.flatMap((episode): readonly Alert[] => {
    const { fingerprint, title, severity, runs } = episode;
    const kind = dueAlertKind(episode, lastAlertOf(episode), rules);
    if (kind === undefined) return [];
    const finding = kind === 'resolved' ? undefined : rules.findings.get(fingerprint);
    const advice = finding === undefined ? {} : { firstCheck: finding.firstCheck, next: finding.next };
    const changed = finding?.changes === undefined ? {} : { changed: [...changeLines(finding.changes, finding.changesCommand)] };
    const specs = finding?.specs?.length ? { specs: finding.specs } : {};
    const reopened = kind === 'new' && episode.before > 0 ? ({ reopened: true } as const) : {};
    const removed = episode.removed === undefined ? {} : { removed: [...episode.removed] };
    return [
      { kind, ...reopened, ...removed, cluster, fingerprint, title, severity, since: episode.from, runs, ...changed, ...specs, ...advice },
    ];
  });
}
