import { chatsPerMinuteOf, hasPace, isDefaultPace, PACE_KEY } from '../../cluster-file/chats-per-minute.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { globalIdentities } from '../../engine/nodes.js';
import { durationMs } from '../../model/duration.js';
import { plural } from '../../model/plural.js';
import type { PaceWait } from '../../record/events.js';

/** A plan does not know the providers. It assumes that a list of them in the cluster file is complete, if a token can list the members. */
export function plannedChatsPerMinute(cluster: Cluster): number {
  const { chatsPerMinute: stated } = cluster.limits;
  const ofProviders = typeof stated === 'object' && globalIdentities(cluster).length > 0 ? Object.values(stated) : [];
  return ofProviders.length > 0 ? Math.min(...ofProviders) : chatsPerMinuteOf(cluster);
}

/** Returns the minutes that pass before one provider may get the last of these chats. Slow replies use up part of that time. */
const waitMinutes = (chats: number, chatsPerMinute: number): number => Math.max(0, Math.ceil(chats / chatsPerMinute) - 1);

export const plannedWaitMinutes = (cluster: Cluster, chatsOfProvider: number): number =>
  hasPace(cluster) ? waitMinutes(chatsOfProvider, plannedChatsPerMinute(cluster)) : 0;

/** The chats that a healthy run sends one provider: `fewest` if each rotation prefers one member, and `usual` if members take turns. */
export interface ChatEstimate {
  readonly fewest: number;
  readonly usual: number;
}

/** Says what to expect of a limit that the run has reached. The plan cannot explain a wait that is due to failures, or to other runs. */
export function outlookOf(cluster: Cluster, limit: PaceWait['limit'], { fewest, usual }: ChatEstimate): Partial<PaceWait['limit']> {
  const minutesFor = (chats: number): number => Math.max(1, waitMinutes(chats, limit.chatsPerMinute));
  const planned = { fewestMinutes: minutesFor(fewest), usualMinutes: minutesFor(usual), enoughPerMinute: Math.ceil(usual / 10) * 10 };
  return { ...(isDefaultPace(cluster, limit.provider) && { isDefault: true }), ...(usual > limit.chatsPerMinute && { planned }) };
}

export function timeoutWarnings(cluster: Cluster, chatsOfProvider: number, timeoutMs: number): readonly string[] {
  const minutes = plannedWaitMinutes(cluster, chatsOfProvider);
  // The chats after the last wait take time too.
  if (minutes === 0 || durationMs(`${minutes + 1}m`) <= timeoutMs) return [];
  const wait = `it may wait ${plural(minutes, 'minute')} to send each provider at most ${plannedChatsPerMinute(cluster)} chats a minute`;
  const advice = `Please raise --timeout, or ${PACE_KEY} if your providers have more to spare.`;
  return [`The run may not fit into its time-out of ${Math.round(timeoutMs / 1000)} s, because ${wait}. ${advice}`];
}
