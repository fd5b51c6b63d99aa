import type { Io } from 'aisbf-check/commands';
import { HistoryStore } from '../history/store.js';
import type { RunProblems } from './run-problems.js';
import { type NotifyTarget, sendAlertsToAllChannels } from './send-through-all.js';

/** Sends the problems that no other alert of the run has carried. */
export async function notifyOfProblems(target: NotifyTarget & { readonly problems: RunProblems }, io: Io): Promise<void> {
  const at = io.now().toISOString();
  // Each run with a problem sends this alert, so nothing needs to be remembered.
  using store = new HistoryStore(':memory:');
  await sendAlertsToAllChannels(target, (_sent, channel) => target.problems.alertForUnattached(channel, target.name, at), store, io);
}
