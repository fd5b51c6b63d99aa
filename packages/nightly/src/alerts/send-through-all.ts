import { type Io, plural, terminalText } from 'aisbf-check/commands';
import type { Cluster } from 'aisbf-check/runs';
import { type Redactor, startTimeLimit } from 'aisbf-check/runs';
import type { HistoryStore } from '../history/store.js';
import { configuredChannels } from './channels/registry.js';
import { deliver } from './deliver.js';
import { type FindDueAlerts, openOutbox } from './outbox.js';
import type { RunProblems } from './run-problems.js';

export type { FindDueAlerts };

export interface NotifyTarget {
  /** The name under which the history stores the sent alerts. */
  readonly name: string;
  readonly notify: NonNullable<Cluster['notify']>;
  readonly redactor: Redactor;
  readonly problems?: RunProblems;
}

export async function sendAlertsToAllChannels(
  { name, notify, redactor, problems }: NotifyTarget,
  findDueAlerts: FindDueAlerts,
  store: HistoryStore,
  io: Pick<Io, 'env' | 'stderr' | 'now'>,
  limit = startTimeLimit(),
): Promise<void> {
  const at = io.now().toISOString();
  const deliveries = configuredChannels(notify).map(async (channel) => {
    const outbox = openOutbox(store, { series: name, channel: channel.name, at }, findDueAlerts);
    const withProblems = problems?.attachTo(problems.collectFailuresOf(outbox), channel.name, redactor) ?? outbox;
    const { sent, failures } = await deliver(withProblems, channel, { env: io.env, limit, redactor });
    for (const failure of failures) io.stderr.write(terminalText(`${failure}\n`));
    if (sent > 0) io.stderr.write(`${plural(sent, 'message')} sent to ${channel.name}\n`);
  });
  // The caller closes the store, so all channels must finish before an error is thrown.
  await Promise.allSettled(deliveries);
  await Promise.all(deliveries);
}
