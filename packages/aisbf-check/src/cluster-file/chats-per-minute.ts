import type { Cluster } from './cluster.js';

export const PACE_KEY = 'limits.chatsPerMinute';

/** Paid entry tiers allow 50 calls a minute or more. The rest is left for resets and for the applications. */
export const DEFAULT_CHATS_PER_MINUTE = 40;

type PacedCluster = Pick<Cluster, 'limits' | 'isLab'>;

/** A lab's providers are simulated, so it has a pace only if its own file states one. */
export const hasPace = ({ limits, isLab }: PacedCluster): boolean => limits.chatsPerMinute !== undefined || isLab !== true;

/** True if the cluster file does not state the number that `chatsPerMinuteOf` returns. */
export function isDefaultPace({ limits: { chatsPerMinute: stated = {} } }: PacedCluster, provider?: string): boolean {
  if (typeof stated === 'number') return false;
  if (provider === undefined) return Object.values(stated).every((number) => number > DEFAULT_CHATS_PER_MINUTE);
  return !Object.hasOwn(stated, provider);
}

/**
 * Returns the most chats that a run sends a provider in any minute.
 * @param provider undefined for a chat that may reach any provider, which gets the lowest number
 */
export function chatsPerMinuteOf({ limits }: PacedCluster, provider?: string): number {
  const stated = limits.chatsPerMinute ?? DEFAULT_CHATS_PER_MINUTE;
  if (typeof stated === 'number') return stated;
  if (provider === undefined) return Math.min(DEFAULT_CHATS_PER_MINUTE, ...Object.values(stated));
  return (Object.hasOwn(stated, provider) ? stated[provider] : undefined) ?? DEFAULT_CHATS_PER_MINUTE;
}
