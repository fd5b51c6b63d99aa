import { severityRank } from 'aisbf-check/runs';
import { sortBy, uniqBy } from 'es-toolkit';
import type { HistoryStore } from '../history/store.js';
import type { Alert } from './alert-schema.js';
import type { SentAlert } from './sent-alert.js';

export type FindDueAlerts = (sent: readonly SentAlert[], channel: string) => readonly Alert[];

export interface Outbox {
  /** Sorted with the most urgent first, because time may run out. */
  readonly due: readonly Alert[];
  /** Returns the last alert about the same finding. An open alert of the kind `worse` takes precedence, and then an undelivered one. */
  previous(alert: Alert): SentAlert | undefined;
  accepted(alerts: readonly Alert[]): void;
  failed(alerts: readonly Alert[]): void;
}

const isResolution = ({ kind }: Pick<Alert, 'kind'>): boolean => kind === 'resolved' || kind === 'untested';
const urgencyRank = ({ kind }: Alert): number => (kind === 'resolved' || kind === 'reminder' ? 1 : 0);

/** In the list of undelivered alerts, the kind `resolved` has another meaning: a later alert about the finding was delivered. */
const SUPERSEDED = 'resolved';

/**
 * Opens the outbox of a notification channel. An alert that could not be delivered stays due while its finding lasts.
 * When the finding ends, the resolution is sent even if the alert never was, so that people still learn of the incident.
 * The alert may also have arrived despite the error. The resolution then closes it in a service such as PagerDuty.
 *
 * `series` is the name under which the history keeps the cluster's runs, and `at` is the current time in ISO 8601.
 */
export function openOutbox(
  store: HistoryStore,
  { series, channel, at }: { readonly series: string; readonly channel: string; readonly at: string },
  findDueAlerts: FindDueAlerts,
): Outbox {
  // The store keeps the list of undelivered alerts as if it were another channel.
  const undeliveredChannel = `${channel} (failed)`;
  const sent = store.alerts(series, channel);
  const undelivered = store.alerts(series, undeliveredChannel).filter(({ kind }) => kind !== SUPERSEDED);
  // PagerDuty has a key for each rise in severity. A later alert of the kind `new` would hide that such a key is open.
  const risesChannel = `${channel} (worse)`;
  const rises = store.alerts(series, risesChannel).filter(({ kind }) => kind === 'worse');
  const regularAlerts = findDueAlerts(sent, channel);
  const resolutionsOfUndelivered = findDueAlerts(undelivered, channel).filter(isResolution);
  const due = uniqBy([...regularAlerts, ...resolutionsOfUndelivered], ({ fingerprint }) => fingerprint);
  const sameFindingAs = (alert: Alert) => (one: SentAlert) => one.fingerprint === alert.fingerprint;
  const noteEach = (note: (alert: Alert) => void) => (alerts: readonly Alert[]) => store.inTransaction(() => alerts.forEach(note));
  return {
    due: sortBy(due, [urgencyRank, ({ severity }) => -severityRank(severity)]),
    previous: (alert) => [...rises, ...undelivered, ...sent].find(sameFindingAs(alert)),
    accepted: noteEach((alert) => {
      store.addAlert(channel, { ...alert, at });
      const endsRise = alert.kind === 'resolved' && rises.some(sameFindingAs(alert));
      if (alert.kind === 'worse' || endsRise) store.addAlert(risesChannel, { ...alert, at });
      if (undelivered.some(sameFindingAs(alert))) store.addAlert(undeliveredChannel, { ...alert, kind: SUPERSEDED, at });
    }),
    failed: noteEach((alert) => {
      // A failed resolution is not stored, because its kind would be mistaken for SUPERSEDED.
      if (!isResolution(alert)) store.addAlert(undeliveredChannel, { ...alert, at });
    }),
  };
}
