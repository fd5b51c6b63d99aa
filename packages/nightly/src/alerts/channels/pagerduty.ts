import { createHash } from 'node:crypto';
import type { Cluster } from 'aisbf-check';
import type { Alert } from '../alert-schema.js';
import { detailsOf, titleOf } from '../alert-text.js';
import { type Channel, postJson } from './channel.js';
import { shorten } from './shorten.js';

// Quoted section names refer to https://github.com/PagerDuty/developer-docs, docs/events-API-v2.

/** These two limits are in "Send an Alert Event", "Parameters". */
const MAX_KEY_LENGTH = 255;
const MAX_SUMMARY_LENGTH = 1024;
/** An event may have 512 KB ("Overview", "Size Limits"). */
const MAX_LINE_LENGTH = 20_000;

/** The severities to which a finding can escalate. */
const HIGHER_SEVERITIES = ['error', 'critical'] as const;

/** Hashes the key only if it is too long, so that alerts opened by earlier versions can still be resolved. */
function dedupKey({ cluster, fingerprint }: Alert, risenTo?: Alert['severity']): string {
  const key = `${cluster}/${fingerprint}${risenTo === undefined ? '' : ` (now ${risenTo})`}`;
  return [...key].length <= MAX_KEY_LENGTH ? key : `${shorten(key, 60)} ${createHash('sha256').update(key).digest('hex')}`;
}

const payloadOf = (alert: Alert) => ({
  summary: shorten(titleOf(alert), MAX_SUMMARY_LENGTH),
  source: alert.cluster,
  severity: alert.severity,
  custom_details: {
    details: detailsOf(alert)
      .map((line) => shorten(line, MAX_LINE_LENGTH))
      .join('\n'),
  },
});

/**
 * One alert for each finding, which is resolved with it. A trigger with the key of an open alert only adds a log entry ("Event Action Behavior"),
 * so a finding that becomes more severe gets a second key, and pages again.
 */
export const pagerduty = ({ routingKey, url }: NonNullable<NonNullable<Cluster['notify']>['pagerduty']>): Channel => ({
  name: 'pagerduty',
  async send(alert, context, previous) {
    const enqueue = (key: string, event: object) =>
      postJson(`${url}/v2/enqueue`, JSON.stringify({ routing_key: routingKey.reveal(), dedup_key: key, ...event }), context);
    if (alert.kind !== 'resolved')
      return enqueue(dedupKey(alert, alert.kind === 'worse' ? alert.severity : undefined), {
        event_action: 'trigger',
        payload: payloadOf(alert),
      });
    // We know only the last message, so we resolve every possible key; one without an open alert is ignored ("Alert De-Duplication").
    // The original key comes last: after a failed request the history still considers it open, and would not page if the finding returned.
    for (const risenTo of [...(previous?.kind === 'new' ? [] : HIGHER_SEVERITIES), undefined])
      await enqueue(dedupKey(alert, risenTo), { event_action: 'resolve' });
  },
});
