import type { HttpRequest } from '../../model/probe-request.js';

/** The late chats of one link form a stack, with the newest on top. */
interface LateChat {
  readonly requestKey: string;
  readonly previous: LateChat | undefined;
}

/**
 * Tracks the chats that completed after the latency limit of their route, for each link (one provider on one node). A node serves nothing
 * else while it waits for a slow provider, so a late link gets almost no further chats. A late chat may be chance, so each chat in time
 * cancels one late chat.
 */
export class LateChats {
  readonly #newestByLink = new Map<string, LateChat>();

  has(link: string): boolean {
    return this.#newestByLink.has(link);
  }

  recordLate(link: string, { key }: HttpRequest): void {
    this.#newestByLink.set(link, { requestKey: key, previous: this.#newestByLink.get(link) });
  }

  /** Cancels the newest late chat of the link. */
  recordInTime(link: string): void {
    const previous = this.#newestByLink.get(link)?.previous;
    if (previous === undefined) this.#newestByLink.delete(link);
    else this.#newestByLink.set(link, previous);
  }

  /** Cancels a late chat whose repeat was in time, on each link where it is the newest. */
  withdraw(lateKey: string): void {
    for (const [link, { requestKey }] of this.#newestByLink) {
      if (requestKey === lateKey) this.recordInTime(link);
    }
  }

  /**
   * Decides whether a chat may use a link. A late link gets only the chats that can clear it or explain the delay.
   * @param isPlainDirectChat true if the chat names one provider, goes straight to a node, and is not streamed
   * @example `alpha` was late once on `aisbf-1`. It gets one more direct chat there, but no rotation. If that is late too, it gets neither.
   */
  allows(link: string, { chat }: HttpRequest, isPlainDirectChat: boolean): boolean {
    const newest = this.#newestByLink.get(link);
    if (newest === undefined) return true;
    const repeatsLateChat = chat?.confirms === newest.requestKey;
    // MySQL or Redis is timed during such a chat, to find out why all chats are slow.
    const measuresStore = chat?.timesStore === true;
    if (repeatsLateChat || measuresStore) return true;
    const wasLateOnlyOnce = newest.previous === undefined;
    return isPlainDirectChat && wasLateOnlyOnce;
  }
}
