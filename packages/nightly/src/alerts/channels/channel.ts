import { type SendContext, sendRequest } from 'aisbf-check/runs';
import type { Alert } from '../alert-schema.js';
import type { SentAlert } from '../sent-alert.js';

interface ChannelContext extends SendContext {
  /** Reports that an accepted alert did not reach every recipient. */
  warn(sentence: string): void;
}

export interface Channel {
  /** The channel's key under `notify:` in the cluster file. */
  readonly name: string;
  /**
   * Makes one attempt to send the alert. The context's signal aborts the attempt.
   * @param previous the last alert about the same finding
   * @throws {ServiceError} if the service did not accept the alert
   */
  send(alert: Alert, context: ChannelContext, previous: SentAlert | undefined): Promise<void>;
}

export async function postJson(
  url: string,
  body: string,
  context: SendContext,
  headers: Readonly<Record<string, string>> = {},
): Promise<void> {
  await sendRequest(url, { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body }, context);
}
