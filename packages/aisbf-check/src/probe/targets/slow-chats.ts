import { destinationName } from '../../model/key.js';
import type { SideProbe } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';

/** A request behind a pending chat checks this often whether that chat has ended. */
const RECHECK_MS = 500;

interface SlowChat {
  readonly request: HttpRequest;
  readonly sentMs: number;
  readonly limitMs: number;
  end?: { readonly atMs: number; readonly isAnswered: boolean };
  sideProbe?: { readonly atMs: number; answeredMs?: number };
}

/** Sends `GET /` to a node when it has a free slot, unless `begin` then returns false. Resolves to true if a response came. */
export type SendSideProbe = (node: string, begin: () => boolean) => Promise<boolean>;

/** The balancer may choose any node. */
const mayShareNode = (first: HttpRequest, second: HttpRequest): boolean =>
  first.to.kind === 'balancer' || second.to.kind === 'balancer' || destinationName(first.to) === destinationName(second.to);

function leavesNodeResponsive({ sideProbe }: SlowChat): boolean {
  return sideProbe?.answeredMs !== undefined && sideProbe.answeredMs - sideProbe.atMs < SLOW_CHAT_MS;
}

/**
 * Tracks chats that take long. A released node serves nobody while it waits for some provider types (docs/internals/aisbf 12.B 11), so a
 * side probe tests whether the node stands still, and requests that may be queued behind such a chat get more time.
 */
export class SlowChats {
  readonly #chats: SlowChat[] = [];

  constructor(
    readonly sendSideProbe: SendSideProbe,
    readonly now: () => number,
  ) {}

  /** Call this when a chat is sent, and call the returned function when it has ended. */
  track(request: HttpRequest, limitMs: number): (isAnswered: boolean) => SideProbe | undefined {
    const chat: SlowChat = { request, sentMs: this.now(), limitMs };
    const timer = setTimeout(() => void this.#becameSlow(chat), SLOW_CHAT_MS);
    return (isAnswered) => {
      clearTimeout(timer);
      chat.end = { atMs: this.now(), isAnswered };
      if (chat.sideProbe === undefined) return undefined;
      const { atMs, answeredMs = chat.end.atMs } = chat.sideProbe;
      return { atMs, waitedMs: answeredMs - atMs };
    };
  }

  /** Returns how much longer to wait for a request whose limit has passed. The time behind another chat of this run does not count. */
  extensionMs(request: HttpRequest, sentMs: number, limitMs: number): number {
    const now = this.now();
    const chatsAhead = this.#chats.filter(
      (chat) =>
        chat.request !== request && chat.sentMs < sentMs + limitMs && mayShareNode(chat.request, request) && !leavesNodeResponsive(chat),
    );
    return chatsAhead.reduce((longestMs, { end, limitMs: chatLimitMs }) => {
      // Requests with equal limits on a node that hangs must not extend each other.
      if (end === undefined) return chatLimitMs > limitMs ? Math.max(longestMs, RECHECK_MS) : longestMs;
      return end.isAnswered ? Math.max(longestMs, end.atMs + limitMs - now) : longestMs;
    }, 0);
  }

  async #becameSlow(chat: SlowChat): Promise<void> {
    this.#chats.push(chat);
    if (chat.request.to.kind !== 'node') return;
    const isAnswered = await this.sendSideProbe(chat.request.to.id, () => {
      if (chat.end === undefined) chat.sideProbe = { atMs: this.now() };
      return chat.end === undefined;
    });
    if (chat.sideProbe === undefined) return;
    // A side probe that was refused or reset at once shows nothing, and one that timed out shows a standstill.
    if (isAnswered || this.now() - chat.sideProbe.atMs >= SLOW_CHAT_MS) chat.sideProbe.answeredMs = this.now();
    else delete chat.sideProbe;
  }
}
