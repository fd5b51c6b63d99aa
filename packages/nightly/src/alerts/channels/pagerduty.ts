import { createHash } from 'node:crypto';
import type { Cluster } from 'aisbf-check/runs';
import type { Alert } from '../alert-schema.js';
import { alertDetailLines, alertTitle } from '../alert-text.js';
import { type Channel, postJson } from './channel.js';
import { shorten } from './shorten.js';

// Quoted section names refer to https://github.com/PagerDuty/developer-docs, docs/events-API-v2.

/** These two limits are in "Send an Alert Event", "Parameters". */
const MAX_KEY_LENGTH = 255;
const MAX_SUMMARY_LENGTH = 1024;
/** An event may have 512 KB ("Overview", "Size Limits"). */
const MAX_LINE_LENGTH = 20_000;
/** A hashed key keeps this many characters of the original, so that people can still recognise it. */
const READABLE_KEY_LENGTH = 60;

const HIGHER_SEVERITIES = ['error', 'critical'] as const;

/**
 * Returns the key by which PagerDuty identifies the alert of a finding. Only a key that is too long is hashed.
 * Short keys must stay unchanged, because earlier versions of this tool opened alerts under them.
 * @param risenTo the new severity, if the finding has become more severe
 */
function dedupKey({ cluster, fingerprint }: Alert, risenTo?: Alert['severity']): string {
  const severitySuffix = risenTo === undefined ? '' : ` (now ${risenTo})`;
  const key = `${cluster}/${fingerprint}${severitySuffix}`;
  return [...key].length <= MAX_KEY_LENGTH ? key : `${shorten(key, READABLE_KEY_LENGTH)} ${createHash('sha256').update(key).digest('hex')}`;
}

const payloadOf = (alert: Alert) => ({
  summary: shorten(alertTitle(alert), MAX_SUMMARY_LENGTH),
  source: alert.cluster,
  severity: alert.severity,
  custom_details: {
    details: alertDetailLines(alert)
      .map((line) => shorten(line, MAX_LINE_LENGTH))
      .join('\n'),
  },
});

/**
 * Opens a PagerDuty alert for each finding, and resolves the alert when the finding is gone.
 * PagerDuty does not page twice for the key of an open alert ("Event Action Behavior"). So a finding that becomes more severe gets a new key.
 */
export const pagerduty = ({ routingKey, url }: NonNullable<NonNullable<Cluster['notify']>['pagerduty']>): Channel => ({
  name: 'pagerduty',
  // A trigger would open a new incident if somebody has closed the first.
  silentKind: 'untested',
  async send(alert, context, previous) {
    const enqueue = (key: string, event: object) =>
      postJson(`${url}/v2/enqueue`, JSON.stringify({ routing_key: routingKey.reveal(), dedup_key: key, ...event }), context);
    if (alert.kind !== 'resolved') {
      const risenTo = alert.kind === 'worse' ? alert.severity : undefined;
      return enqueue(dedupKey(alert, risenTo), { event_action: 'trigger', payload: payloadOf(alert) });
    }
    // Each rise in severity opened an alert under its own key. There was no rise if the previous alert has the kind `new`.
    // Otherwise we resolve every possible key. PagerDuty ignores keys without an open alert ("Alert De-Duplication").
    const possibleRises = previous?.kind === 'new' ? [] : HIGHER_SEVERITIES;
    for (const risenTo of possibleRises) await enqueue(dedupKey(alert, risenTo), { event_action: 'resolve' });
    // The original key is resolved last, so it stays open if a request above fails. Our history then also treats the alert as open.
    // If only PagerDuty had closed the alert, nobody would be paged when the finding returns.
    await enqueue(dedupKey(alert), { event_action: 'resolve' });
  },
});
