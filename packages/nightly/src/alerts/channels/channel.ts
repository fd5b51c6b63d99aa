import { type SendContext, sendRequest } from 'aisbf-check/runs';
import type { Alert } from '../alert-schema.js';
import { type Message, messageOfAlert } from '../alert-text.js';
import { digestOf } from '../digest-text.js';
import type { SentAlert } from '../sent-alert.js';

export interface ChannelContext extends SendContext {
  /** Reports that an accepted alert did not reach every recipient. */
  warn(sentence: string): void;
}

export interface Channel {
  /** The channel's key under `notify:` in the cluster file. */
  readonly name: string;
  /** The service gets no message for an alert of this kind. The history still notes it, so that a failure that returns is new. */
  readonly silentKind?: Alert['kind'];
  /**
   * Makes one attempt to send the alert. The context's signal aborts the attempt.
   * @param previous the last alert about the same finding
   * @throws {ServiceError} if the service did not accept the alert
   */
  send(alert: Alert, context: ChannelContext, previous: SentAlert | undefined): Promise<void>;
  /** Like `send`, for many alerts in one message. A service that tracks each finding by a key does not have it. */
  readonly sendDigest?: (alerts: readonly [Alert, ...Alert[]], context: ChannelContext) => Promise<void>;
}

/**
 * Makes a channel that people read.
 * @param maxListed the number of findings that a digest lists
 */
export const messageChannel = (
  name: string,
  maxListed: number,
  post: (message: Message, context: ChannelContext) => Promise<void>,
): Channel => ({
  name,
  send: (alert, context) => post(messageOfAlert(alert), context),
  sendDigest: (alerts, context) => post(digestOf(alerts, maxListed), context),
});

export async function postJson(
  url: string,
  body: string,
  context: SendContext,
  headers: Readonly<Record<string, string>> = {},
): Promise<void> {
  await sendRequest(url, { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body }, context);
}
