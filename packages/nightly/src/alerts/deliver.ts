import { plural } from 'aisbf-check/commands';
import { causeAndAdvice, type Redactor, type SendContext, ServiceError, type TimeLimit, withRetries } from 'aisbf-check/runs';
import { partition } from 'es-toolkit';
import type { Alert } from './alert-schema.js';
import type { Channel, ChannelContext } from './channels/channel.js';
import type { Outbox } from './outbox.js';

/** If more alerts are due, a chat or a mailbox gets them as one message. */
const MAX_SEPARATE_MESSAGES = 3;

export interface Delivery {
  /** The number of messages. */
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

interface DueMessage {
  readonly alerts: readonly Alert[];
  readonly title: string;
  send(context: ChannelContext): Promise<void>;
}

function dueMessages({ due, previous }: Outbox, { send, sendDigest }: Channel): readonly DueMessage[] {
  const [first, ...others] = due;
  if (sendDigest !== undefined && first !== undefined && due.length > MAX_SEPARATE_MESSAGES)
    return [{ alerts: due, title: plural(due.length, 'finding'), send: (context) => sendDigest([first, ...others], context) }];
  return due.map((alert) => ({ alerts: [alert], title: alert.title, send: (context) => send(alert, context, previous(alert)) }));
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
  const undelivered: Alert[] = [];
  const [silent, due] = partition(outbox.due, ({ kind }) => kind === channel.silentKind);
  if (silent.length > 0) outbox.accepted(silent);
  for (const { alerts, title, send } of dueMessages({ ...outbox, due }, channel)) {
    try {
      if (outage !== undefined) throw outage;
      await withRetries(() => send(context), limit);
    } catch (error) {
      if (isOutage(error)) outage = error;
      // A library's error may quote the webhook URL, which is a secret.
      const cause = redactor.text(causeAndAdvice(error, `check notify.${channel.name}`));
      titlesByCause.set(cause, [...(titlesByCause.get(cause) ?? []), title]);
      undelivered.push(...alerts);
      continue;
    }
    outbox.accepted(alerts);
    sent += 1;
  }
  if (undelivered.length > 0) outbox.failed(undelivered);
  const failures = [...titlesByCause].map(([cause, titles]) => {
    const failedAlerts = titles.length === 1 ? `"${titles[0]}"` : plural(titles.length, 'message');
    return `Failed to send ${failedAlerts} to ${channel.name}: ${cause}; the next run tries again.`;
  });
  return { sent, failures: [...failures, ...warnings] };
}
