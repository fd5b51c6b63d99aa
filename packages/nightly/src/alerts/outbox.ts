import { severityRank } from 'aisbf-check';
import { sortBy, uniqBy } from 'es-toolkit';
import type { HistoryStore } from '../history/store.js';
import type { Alert } from './alert-schema.js';
import type { SentAlert } from './sent-alert.js';

/** Returns the alerts that are due now, given those that were already sent. */
export type DueFor = (sent: readonly SentAlert[]) => readonly Alert[];

/** The alerts that are waiting to be sent through one channel. */
export interface Outbox {
  /** Sorted with the most urgent first, because time may run out. */
  readonly due: readonly Alert[];
  /** Returns the last alert about the same finding. */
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
 * Opens a channel's outbox. An alert that failed stays due while its finding lasts. Failures are stored too, so that the finding's resolution is
 * sent in any case. People then learn of the incident, and a page that arrived despite the error is closed.
 *
 * `series` is the name under which the history keeps the cluster's runs, and `at` is the current time in ISO 8601.
 */
export function openOutbox(
  store: HistoryStore,
  { series, channel, at }: { readonly series: string; readonly channel: string; readonly at: string },
  dueFor: DueFor,
): Outbox {
  // The store keeps failed alerts under this pseudo-channel. An entry of the kind `resolved` there means that the failure is settled.
  const failedChannel = `${channel} (failed)`;
  const sent = store.alerts(series, channel);
  const undelivered = store.alerts(series, failedChannel).filter((alert) => !isResolution(alert));
  const regularAlerts = dueFor(sent);
  const resolutionsOfUndelivered = dueFor(undelivered).filter(isResolution);
  const due = uniqBy([...regularAlerts, ...resolutionsOfUndelivered], ({ fingerprint }) => fingerprint);
  const sameFindingAs = (alert: Alert) => (one: SentAlert) => one.fingerprint === alert.fingerprint;
  return {
    due: sortBy(due, [urgencyRank, ({ severity }) => -severityRank(severity)]),
    previous: (alert) => undelivered.find(sameFindingAs(alert)) ?? sent.find(sameFindingAs(alert)),
    accepted(alert) {
      store.addAlert(channel, { ...alert, at });
      if (undelivered.some(sameFindingAs(alert))) store.addAlert(failedChannel, { ...alert, kind: 'resolved', at });
    },
    failed(alert) {
      if (alert.kind !== 'resolved') store.addAlert(failedChannel, { ...alert, at });
    },
  };
}
