import { severityRank } from 'aisbf-check';
import { sortBy, uniqBy } from 'es-toolkit';
import type { HistoryStore } from '../history/store.js';
import type { Alert } from './alert-schema.js';
import type { SentAlert } from './sent-alert.js';

// An alert tells people about a finding, which is a problem in a cluster and is identified by its `fingerprint`. When the finding is gone,
// an alert of the kind `resolved` (a "resolution") follows. An alert is "undelivered" if sending it through the channel failed.

/** Returns the alerts that are due now, given those that were already sent. */
export type DueFor = (sent: readonly SentAlert[]) => readonly Alert[];

/** The alerts that are waiting to be sent through one channel. */
export interface Outbox {
  /** Sorted with the most urgent first, because time may run out. */
  readonly due: readonly Alert[];
  /** Returns the last alert about the same finding, preferring an undelivered one. */
  previous(alert: Alert): SentAlert | undefined;
  /** Records that the channel accepted the alert. */
  accepted(alert: Alert): void;
  /** Records that the alert could not be sent. */
  failed(alert: Alert): void;
}

const isResolution = ({ kind }: Pick<Alert, 'kind'>): boolean => kind === 'resolved';
/** Resolutions and reminders are sent after the other alerts. */
const urgencyRank = ({ kind }: Alert): number => (kind === 'resolved' || kind === 'reminder' ? 1 : 0);

/**
 * Opens a channel's outbox. An undelivered alert stays due while its finding lasts. It is also stored, so that the finding's resolution is
 * sent even if the alert itself never was. People then still learn of the incident. And if the alert did arrive despite the error, the
 * resolution closes it in a service such as PagerDuty.
 *
 * `series` is the name under which the history keeps the cluster's runs, and `at` is the current time in ISO 8601.
 */
export function openOutbox(
  store: HistoryStore,
  { series, channel, at }: { readonly series: string; readonly channel: string; readonly at: string },
  dueFor: DueFor,
): Outbox {
  // The store keeps undelivered alerts under this pseudo-channel. There, the kind `resolved` does not mean that the finding is gone.
  // It marks that a later alert about the finding was delivered.
  const undeliveredChannel = `${channel} (failed)`;
  const sent = store.alerts(series, channel);
  const undelivered = store.alerts(series, undeliveredChannel).filter((alert) => !isResolution(alert));
  const regularAlerts = dueFor(sent);
  const resolutionsOfUndelivered = dueFor(undelivered).filter(isResolution);
  const due = uniqBy([...regularAlerts, ...resolutionsOfUndelivered], ({ fingerprint }) => fingerprint);
  const sameFindingAs = (alert: Alert) => (one: SentAlert) => one.fingerprint === alert.fingerprint;
  return {
    due: sortBy(due, [urgencyRank, ({ severity }) => -severityRank(severity)]),
    previous: (alert) => undelivered.find(sameFindingAs(alert)) ?? sent.find(sameFindingAs(alert)),
    accepted(alert) {
      store.addAlert(channel, { ...alert, at });
      // This delivery supersedes an undelivered alert about the same finding.
      if (undelivered.some(sameFindingAs(alert))) store.addAlert(undeliveredChannel, { ...alert, kind: 'resolved', at });
    },
    failed(alert) {
      // A failed resolution is not stored, because in the pseudo-channel it would read as a successful delivery.
      if (alert.kind !== 'resolved') store.addAlert(undeliveredChannel, { ...alert, at });
    },
  };
}
