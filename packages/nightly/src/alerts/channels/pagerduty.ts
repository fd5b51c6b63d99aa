import { createHash } from 'node:crypto';
import type { Cluster } from 'aisbf-check';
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

/** The severities to which a finding can escalate. */
const HIGHER_SEVERITIES = ['error', 'critical'] as const;

/**
 * Returns the key by which PagerDuty identifies the alert of a finding. The key is hashed only if it is too long, so that alerts opened by
 * earlier versions can still be resolved.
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
 * Opens a PagerDuty alert for each finding, and resolves the alert when the finding is gone. A trigger with the key of an open alert only adds a
 * log entry ("Event Action Behavior"), so a finding that becomes more severe gets a second key, and pages again.
 */
export const pagerduty = ({ routingKey, url }: NonNullable<NonNullable<Cluster['notify']>['pagerduty']>): Channel => ({
  name: 'pagerduty',
  async send(alert, context, previous) {
    const enqueue = (key: string, event: object) =>
      postJson(`${url}/v2/enqueue`, JSON.stringify({ routing_key: routingKey.reveal(), dedup_key: key, ...event }), context);
    if (alert.kind !== 'resolved') {
      const risenTo = alert.kind === 'worse' ? alert.severity : undefined;
      return enqueue(dedupKey(alert, risenTo), { event_action: 'trigger', payload: payloadOf(alert) });
    }
    // Unless the last message was the first one, the severity may have risen. PagerDuty ignores a key without an open alert
    // ("Alert De-Duplication"), so we resolve every possible key.
    const possibleRises = previous?.kind === 'new' ? [] : HIGHER_SEVERITIES;
    for (const risenTo of possibleRises) await enqueue(dedupKey(alert, risenTo), { event_action: 'resolve' });
    // The original key comes last. If an earlier request fails, our history keeps the alert open, and so must PagerDuty: we would not page
    // again if the finding returned.
    await enqueue(dedupKey(alert), { event_action: 'resolve' });
  },
});
