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
  previous(alert: Alert): SentAlert | undefined;
  accepted(alert: Alert): void;
  failed(alert: Alert): void;
}

/**
 * Opens a channel's outbox. An alert that failed stays due while its finding lasts. The failure is also stored, so that the resolution is always
 * sent: people then learn of the incident, and a page is resolved even if it arrived but its response was lost.
 */
export function openOutbox(
  store: HistoryStore,
  { series, channel, at }: { readonly series: string; readonly channel: string; readonly at: string },
  dueFor: DueFor,
): Outbox {
  const failedChannel = `${channel} (failed)`;
  const sent = store.alerts(series, channel);
  const undelivered = store.alerts(series, failedChannel).filter(({ kind }) => kind !== 'resolved');
  const due = uniqBy([...dueFor(sent), ...dueFor(undelivered).filter(({ kind }) => kind === 'resolved')], ({ fingerprint }) => fingerprint);
  const sameFindingAs = (alert: Alert) => (one: SentAlert) => one.fingerprint === alert.fingerprint;
  return {
    due: sortBy(due, [({ kind }) => Number(kind === 'resolved' || kind === 'reminder'), ({ severity }) => -severityRank(severity)]),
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
