import { plural } from 'aisbf-check/commands';
import { causeAndAdvice, type Redactor, type SendContext, ServiceError, type TimeLimit, withRetries } from 'aisbf-check/runs';
import type { Channel } from './channels/channel.js';
import type { Outbox } from './outbox.js';

export interface Delivery {
  readonly sent: number;
  readonly failures: readonly string[];
}

/** Returns whether an error means that further alerts would fail too. */
function isOutage(error: unknown): error is ServiceError {
  if (!(error instanceof ServiceError)) return false;
  const isUnreachableOrLoginRejected = error.failure.status === undefined;
  const isRateLimited = error.failure.retryAfterMs !== undefined;
  return isUnreachableOrLoginRejected || isRateLimited;
}

export async function deliver(
  outbox: Outbox,
  channel: Channel,
  { env, limit, redactor }: { readonly env: SendContext['env']; readonly limit: TimeLimit; readonly redactor: Redactor },
): Promise<Delivery> {
  const warnings = new Set<string>();
  const warn = (sentence: string) => void warnings.add(redactor.text(sentence));
  const context = { env, warn, signal: limit.signal, redact: (text: string) => redactor.text(text) };
  const titlesByCause = new Map<string, readonly string[]>();
  let outage: ServiceError | undefined;
  let sent = 0;
  for (const alert of outbox.due) {
    try {
      if (outage !== undefined) throw outage;
      await withRetries(() => channel.send(alert, context, outbox.previous(alert)), limit);
    } catch (error) {
      if (isOutage(error)) outage = error;
      // A library's error may quote the webhook URL, which is a secret.
      const cause = redactor.text(causeAndAdvice(error, `check notify.${channel.name}`));
      titlesByCause.set(cause, [...(titlesByCause.get(cause) ?? []), alert.title]);
      outbox.failed(alert);
      continue;
    }
    outbox.accepted(alert);
    sent += 1;
  }
  const failures = [...titlesByCause].map(([cause, titles]) => {
    const failedAlerts = titles.length === 1 ? `"${titles[0]}"` : plural(titles.length, 'message');
    return `Failed to send ${failedAlerts} to ${channel.name}: ${cause}; the next run tries again.`;
  });
  return { sent, failures: [...failures, ...warnings] };
}
