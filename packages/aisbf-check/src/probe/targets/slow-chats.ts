import { destinationName } from '../../model/key.js';
import type { SideProbe } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';

// An AISBF node serves no other request while it waits for some types of provider (docs/internals/aisbf 12.B 11). So when a chat is slow,
// this file sends a trivial request, the side probe, to test whether the whole node is blocked.

/** A request behind a pending chat checks this often whether that chat has ended. */
const RECHECK_MS = 500;

interface SlowChat {
  readonly request: HttpRequest;
  readonly sentMs: number;
  /** The chat's time-out. */
  readonly limitMs: number;
  end?: { readonly atMs: number; readonly isAnswered: boolean };
  sideProbe?: { readonly atMs: number; answeredMs?: number };
}

/**
 * Sends the side probe, `GET /`, once the node has a free slot. Resolves to true if the node responded.
 *
 * @param confirmStart is called just before sending; false cancels the side probe
 */
export type SendSideProbe = (node: string, confirmStart: () => boolean) => Promise<boolean>;

/** The balancer may choose any node. */
const mayShareNode = (first: HttpRequest, second: HttpRequest): boolean =>
  first.to.kind === 'balancer' || second.to.kind === 'balancer' || destinationName(first.to) === destinationName(second.to);

function leavesNodeResponsive({ sideProbe }: SlowChat): boolean {
  return sideProbe?.answeredMs !== undefined && sideProbe.answeredMs - sideProbe.atMs < SLOW_CHAT_MS;
}

/** Tracks the chats that take long, sends their side probes, and extends the time-outs of the requests behind them. */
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

  /** Returns how much longer to wait for a request that has reached its time-out. Time spent behind another chat of this run is not counted. */
  extensionMs(request: HttpRequest, sentMs: number, limitMs: number): number {
    const now = this.now();
    let longestMs = 0;
    for (const chat of this.#chats) {
      const wasSentBeforeTimeout = chat.sentMs < sentMs + limitMs;
      const mayBlockRequest = mayShareNode(chat.request, request) && !leavesNodeResponsive(chat);
      if (chat.request === request || !wasSentBeforeTimeout || !mayBlockRequest) continue;
      if (chat.end === undefined) {
        // Only a chat with a longer limit extends the request. With equal limits, requests to a hanging node would extend each other forever.
        if (chat.limitMs > limitMs) longestMs = Math.max(longestMs, RECHECK_MS);
      } else if (chat.end.isAnswered) {
        // The request's limit starts again at the end of the chat.
        longestMs = Math.max(longestMs, chat.end.atMs + limitMs - now);
      }
    }
    return longestMs;
  }

  async #becameSlow(chat: SlowChat): Promise<void> {
    this.#chats.push(chat);
    if (chat.request.to.kind !== 'node') return;
    const startUnlessChatEnded = (): boolean => {
      if (chat.end !== undefined) return false;
      chat.sideProbe = { atMs: this.now() };
      return true;
    };
    const isAnswered = await this.sendSideProbe(chat.request.to.id, startUnlessChatEnded);
    if (chat.sideProbe === undefined) return;
    // A side probe that failed quickly proves nothing, so it is dropped. A side probe that timed out shows a blocked node.
    if (isAnswered || this.now() - chat.sideProbe.atMs >= SLOW_CHAT_MS) chat.sideProbe.answeredMs = this.now();
    else delete chat.sideProbe;
  }
}
