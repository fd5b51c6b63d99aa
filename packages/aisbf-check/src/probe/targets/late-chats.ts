import type { HttpRequest } from '../../model/probe-request.js';

interface LateChat {
  readonly requestKey: string;
  /** The late chat before it, if none was in time since. */
  readonly previous: LateChat | undefined;
}

/** A late provider blocks its node, so it gets no further chats there. One late chat may be chance, so a chat in time lifts that. */
export class LateChats {
  readonly #byLink = new Map<string, LateChat>();

  has(link: string): boolean {
    return this.#byLink.has(link);
  }

  recordLate(link: string, { key }: HttpRequest): void {
    this.#byLink.set(link, { requestKey: key, previous: this.#byLink.get(link) });
  }

  recordInTime(link: string): void {
    const previous = this.#byLink.get(link)?.previous;
    if (previous === undefined) this.#byLink.delete(link);
    else this.#byLink.set(link, previous);
  }

  /** Call this when the repeat of a late chat was in time. */
  withdraw(lateKey: string): void {
    for (const [link, { requestKey }] of this.#byLink) if (requestKey === lateKey) this.recordInTime(link);
  }

  /** @param isPlain true for a direct chat to a node, which is no stream */
  allows(link: string, { chat }: HttpRequest, isPlain: boolean): boolean {
    const late = this.#byLink.get(link);
    return (
      late === undefined || late.requestKey === chat?.confirms || chat?.timesStore === true || (isPlain && late.previous === undefined)
    );
  }
}
