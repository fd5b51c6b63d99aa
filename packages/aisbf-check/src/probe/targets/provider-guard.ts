import { isTimeout } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { type ChatResult, isLateCompletion, NEVER_SENT } from './chat-result.js';
import { SentinelLedger } from './unknown-provider-guard.js';

const describe = (result: ChatResult): string =>
  result.kind === 'unanswered'
    ? `no response (${result.class})`
    : `${result.code}${result.late ? ' too late' : ''}, status ${result.status}`;

export function countsAgainstProvider(result: ChatResult): boolean {
  if (result.kind === 'unanswered') return !NEVER_SENT.has(result.class);
  if (result.code === 'in-cooldown' || result.late) return true;
  return result.reachedProvider && result.code !== 'completed';
}

/** Made by the balancer itself. Over each of these providers a direct chat completed before, so none of them is held for it. */
const isBalancersOwn = ({ to }: HttpRequest, result: ChatResult): boolean =>
  to.kind === 'balancer' && result.kind === 'meaning' && result.code === 'gateway-error';

const needsCache = ({ chat, needsCache }: HttpRequest): boolean => chat !== undefined || needsCache === true;

/** A call that failed at a provider. If the members of a route are unknown, `provider` is the name of that route. */
export interface FailedCall {
  readonly node: string;
  readonly provider: string;
}

interface Standing {
  readonly good: boolean;
  readonly why?: string;
  /**
   * Bad for an answer that was right and too late, under that key. One may be chance: the next direct chat is let through, and where it is in time
   * what was known before is taken up again.
   */
  readonly late?: { readonly key: string; readonly before: Standing | undefined; readonly isFirst: boolean };
}

/**
 * Who failed (or was late) where, so that no provider is asked a second time by a node on which it failed: that could put it into
 * cooldown, and a late one can block the node while it is asked.
 * Places are node ids and neighbours' names; neither knows of the other. Touches nothing of the world.
 */
export class HarmLedger {
  readonly #standings = new Map<string, Standing>();
  readonly #answering = new Set<string>();
  readonly #groups = new SentinelLedger();
  /** Places that took a request for which a node needs its Redis, and never responded. */
  readonly #hung = new Set<string>();
  #cacheGone: Outcome | undefined;

  /** @param harmAllowed true: everything may be sent */
  constructor(readonly harmAllowed: boolean) {}

  /** Takes over a failure from an earlier run, so that this run does not add a second one. */
  failedEarlier({ node, provider }: FailedCall): void {
    const why = 'a call failed there in an earlier attempt';
    this.#put(provider, node, { good: false, why });
    this.#groups.stop(provider, why);
  }

  /** A node that answered anything counts for chats through the balancer: they may reach it. */
  answered(place: string): void {
    this.#answering.add(place);
  }

  /**
   * What the declared Redis said last: undefined where it can be reached. Without it released nodes keep every chat waiting, and may answer
   * nothing meanwhile.
   */
  get cacheGone(): Outcome | undefined {
    return this.#cacheGone;
  }

  set cacheGone(outcome: Outcome | undefined) {
    this.#cacheGone = outcome;
  }

  /** A request that got no response. */
  unanswered(request: HttpRequest, places: readonly string[], errorClass: ErrorClass): void {
    const [place, another] = places;
    // Nobody can tell which of several nodes it was.
    if (place !== undefined && another === undefined && needsCache(request) && isTimeout(errorClass)) this.#hung.add(place);
  }

  /** @param places where it ended up; several when nobody can tell */
  record(request: HttpRequest, places: readonly string[], result: ChatResult): void {
    const { chat } = request;
    if (chat?.sentinel !== undefined) this.#groups.record(chat.sentinel, request.key, result);
    if (!chat?.providers || isBalancersOwn(request, result)) return;
    const failed = countsAgainstProvider(result);
    if (chat.confirms !== undefined && result.kind === 'meaning' && result.code === 'completed' && !failed) this.#clear(chat.confirms);
    // A rotation that completes may have failed over: it speaks for none of its members. So does an answer of nobody knows whom.
    const completed = result.kind === 'meaning' && result.code === 'completed' && chat.kind === 'direct' && places.length === 1;
    if (!failed && !completed) return;
    for (const place of places) {
      for (const provider of chat.providers) {
        const known = this.#standing(provider, place);
        if (failed) {
          const late = isLateCompletion(result) ? { late: { key: request.key, before: known, isFirst: known?.late === undefined } } : {};
          this.#put(provider, place, { good: false, why: `${describe(result)} to ${request.key}`, ...late });
        } else if (known === undefined || known.late !== undefined) this.#put(provider, place, known?.late?.before ?? { good: true });
      }
    }
  }

  /** Why this request must not be sent, or undefined. Only chats and what needs the cache are ever held back. */
  forbids(request: HttpRequest, places: readonly string[]): string | undefined {
    const { chat } = request;
    if (this.harmAllowed || !needsCache(request)) return undefined;
    const waiting = this.#cacheGone !== undefined ? places.find((place) => this.#hung.has(place)) : undefined;
    if (waiting !== undefined) return `Redis is unreachable, and a request that needs it hung on ${waiting} before: one is enough to know`;
    if (!chat) return undefined;
    if (chat.sentinel !== undefined) return this.#groups.forbids(chat.sentinel);
    if (!chat.providers) return `skipped to protect providers: which of them ${request.key} may reach is unknown`;
    const throughBalancer = request.to.kind === 'balancer';
    const needsGood = chat.kind !== 'direct' || throughBalancer || chat.stream === true;
    for (const place of places) {
      for (const provider of chat.providers) {
        const standing = this.#standing(provider, place);
        if (standing?.late !== undefined && (standing.late.key === chat.confirms || (standing.late.isFirst && !needsGood))) continue;
        if (standing && !standing.good) return `${provider} failed on ${place} before: ${standing.why}`;
        if (needsGood && !standing && (!throughBalancer || this.#answering.has(place))) {
          return `${provider} has not completed a direct chat on ${place}, and a failure within ${throughBalancer ? 'a chat through the balancer' : chat.stream ? 'a stream' : `a ${chat.kind}`} could put it into cooldown`;
        }
      }
    }
    return undefined;
  }

  /** Being late was chance: who is held for that answer alone stands as before it. */
  #clear(lateKey: string): void {
    for (const [key, { late }] of this.#standings) {
      if (late?.key !== lateKey) continue;
      if (late.before === undefined) this.#standings.delete(key);
      else this.#standings.set(key, late.before);
    }
  }

  #put(provider: string, place: string, standing: Standing): void {
    this.#standings.set(standingKey(provider, place), standing);
  }

  #standing(provider: string, place: string): Standing | undefined {
    return this.#standings.get(standingKey(provider, place));
  }
}

const standingKey = (provider: string, place: string): string => JSON.stringify([place, provider]);
