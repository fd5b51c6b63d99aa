import { destinationName } from '../../model/key.js';
import type { SideProbe } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { isSlow } from '../../patterns/slow-thresholds.js';
import { SLOW_CHAT_MS } from '../../patterns/standstills.js';
import { type ChatLoad, mayShareNode } from '../scheduler/node-turns.js';

// An AISBF node serves no other request while it waits for some types of provider (docs/internals/aisbf 12.B 11).

/** A request behind a pending chat checks this often whether that chat has ended. */
const RECHECK_MS = 500;

interface SlowChat {
  readonly request: HttpRequest;
  readonly sentMs: number;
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

/** A model may serve one call at a time. If fewer than this many calls fit into the limit of a chat, the nodes take turns to call it. */
const MIN_CALLS_WITHIN_LIMIT = 3;

/** Chats of one kind take the same code path in a node. A stream may leave a node responsive while a plain chat blocks it. */
const kindOf = ({ chat, factors }: HttpRequest): string =>
  `${chat?.kind} ${chat?.stream} ${chat?.providers ?? chat?.sentinel} ${factors.provider}`;

const kindOnNodeOf = (request: HttpRequest): string => `${destinationName(request.to)} ${kindOf(request)}`;

function hasQuickSideProbe({ sideProbe }: SlowChat): boolean {
  return sideProbe?.answeredMs !== undefined && sideProbe.answeredMs - sideProbe.atMs < SLOW_CHAT_MS;
}

export class SlowChats implements ChatLoad {
  readonly #chats: SlowChat[] = [];
  /** Whether the node stayed responsive during every slow chat of a kind. */
  readonly #isResponsive = new Map<string, boolean>();
  readonly #needsProviderAlone = new Map<string, boolean>();

  constructor(
    readonly sendSideProbe: SendSideProbe,
    readonly now: () => number,
    readonly onResponsive: () => void = () => undefined,
  ) {}

  leavesNodeResponsive(request: HttpRequest): boolean {
    return this.#isResponsive.get(kindOnNodeOf(request)) === true;
  }

  needsProviderAlone(request: HttpRequest): boolean {
    return this.#needsProviderAlone.get(kindOf(request)) === true;
  }

  /** Call this when a chat is sent, and call the returned function when it has ended. */
  track(request: HttpRequest, limitMs: number): (isAnswered: boolean) => SideProbe | undefined {
    const chat: SlowChat = { request, sentMs: this.now(), limitMs };
    const timer = setTimeout(() => void this.#becameSlow(chat), SLOW_CHAT_MS);
    const hasProviderAlone = this.needsProviderAlone(request);
    return (isAnswered) => {
      clearTimeout(timer);
      chat.end = { atMs: this.now(), isAnswered };
      if (isAnswered) this.#learnFromDuration(chat, hasProviderAlone);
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
      const mayBlockRequest = mayShareNode(chat.request, request) && !hasQuickSideProbe(chat);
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

  #learnFromDuration({ request, sentMs, limitMs }: SlowChat, hadProviderAlone: boolean): void {
    const tookMs = this.now() - sentMs;
    const allowedMs = request.chat?.lateAfterMs ?? request.step?.lateAfterMs ?? limitMs;
    // A late chat of a route is repeated, so that route needs no margin.
    const safeMs = request.chat?.lateAfterMs ?? allowedMs / MIN_CALLS_WITHIN_LIMIT;
    if (request.chat?.atOnce || tookMs < Math.max(SLOW_CHAT_MS, safeMs) || this.#needsProviderAlone.get(kindOf(request)) === false) return;
    // Taking turns does not help a provider that is late even alone.
    this.#needsProviderAlone.set(kindOf(request), !(hadProviderAlone && tookMs > allowedMs));
  }

  #learnFromSideProbe(chat: SlowChat, waitedMs: number): void {
    const kind = kindOnNodeOf(chat.request);
    if (isSlow(waitedMs, 'response')) this.#isResponsive.set(kind, false);
    // The side probe proves nothing if the chat was about to end.
    setTimeout(() => {
      if (chat.end !== undefined || this.#isResponsive.has(kind)) return;
      this.#isResponsive.set(kind, true);
      this.onResponsive();
    }, RECHECK_MS).unref();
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
    // A later step or another member of a route may still block the node.
    if (isAnswered && chat.request.chat?.kind === 'direct') this.#learnFromSideProbe(chat, this.now() - chat.sideProbe.atMs);
    // A side probe that failed quickly proves nothing, so it is dropped. A side probe that timed out shows a blocked node.
    if (isAnswered || this.now() - chat.sideProbe.atMs >= SLOW_CHAT_MS) chat.sideProbe.answeredMs = this.now();
    else delete chat.sideProbe;
  }
}
