import type { HttpRequest } from '../../model/probe-request.js';

/**
 * Tracks the chats that completed after the latency limit of their route, for each link (one provider on one node). A node serves nothing
 * else while it waits for a slow provider, so a late link gets almost no further chats. A late chat may be chance, so each chat in time
 * cancels one late chat.
 */
export class LateChats {
  /** The keys of the late chats that have not been cancelled, oldest first. */
  readonly #keysByLink = new Map<string, readonly string[]>();

  #keysOf(link: string): readonly string[] {
    return this.#keysByLink.get(link) ?? [];
  }

  has(link: string): boolean {
    return this.#keysOf(link).length > 0;
  }

  recordLate(link: string, { key }: HttpRequest): void {
    this.#keysByLink.set(link, [...this.#keysOf(link), key]);
  }

  /** Cancels the newest late chat of the link. */
  recordInTime(link: string): void {
    if (this.has(link)) this.#keysByLink.set(link, this.#keysOf(link).slice(0, -1));
  }

  /** The runner repeats a late chat once. Call this if the repeat was in time, to cancel the chat on each link where it is the newest. */
  withdraw(lateKey: string): void {
    for (const [link, keys] of this.#keysByLink) {
      if (keys.at(-1) === lateKey) this.recordInTime(link);
    }
  }

  /**
   * Decides whether a chat may use a link. A late link gets only the chats that can clear it or explain the delay.
   * @param isPlainDirectChat true if the chat names one provider, goes straight to a node, and is not streamed
   * @example `alpha` was late once on `aisbf-1`. It gets one more direct chat there, but no rotation. If that is late too, it gets neither.
   */
  allows(link: string, { chat }: HttpRequest, isPlainDirectChat: boolean): boolean {
    const lateKeys = this.#keysOf(link);
    if (lateKeys.length === 0) return true;
    // `confirms` is the key of the chat that this one repeats.
    const repeatsNewestLateChat = chat?.confirms === lateKeys.at(-1);
    // MySQL or Redis is timed during such a chat, to find out why all chats are slow.
    const measuresStore = chat?.timesStore === true;
    if (repeatsNewestLateChat || measuresStore) return true;
    return isPlainDirectChat && lateKeys.length === 1;
  }
}
