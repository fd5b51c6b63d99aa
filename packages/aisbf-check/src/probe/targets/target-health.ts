import { destinationName } from '../../model/key.js';
import { isTimeout } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';
import type { HttpRequest, ReadRequest } from '../../model/probe-request.js';
import type { ReachLedger } from './reach.js';

/** So many times the slowest response are waited for. */
const TIMES_SLOWEST = 10;
/** Short pauses of a node, a balancer or this machine are no silence. */
const MIN_MS = 2_000;
/** A place that was silent before is not waited for by others. */
const MIN_OF_SILENT_MS = 250;
/** For paths of which little is known. */
const MIN_OF_UNKNOWN_MS = 5_000;
/** A place that was silent so often is known to be unhealthy: one more lost response changes nothing, so each is waited for half as long. */
const OFTEN_SILENT = 4;
/** A place that has stopped gets so many times the mean response: enough to see it come back. */
const TIMES_MEAN = 3;
/** Fewer responses say little of how slow the next may be. */
const ENOUGH_RESPONSES = 5;

interface Responded {
  slowestMs: number;
  totalMs: number;
  count: number;
}

const READS = 'reads';
const CHATS = 'chats';

/** A path without its query: most probes make one up, so that no cache responds. */
const pathOf = ({ method, path }: HttpRequest): string => `${method} ${path.split('?', 1)[0]}`;

/**
 * How long headers are waited for. One hanging node behind a balancer takes every n-th request to its time-out. Where a request had no response
 * in the full time, the next to the same place need not take as long to show it: ten times the slowest response, seen anywhere in this run,
 * tells silence from slowness. A chat is waited for at least as long as its routes may take.
 */
export class Patience {
  readonly #responded = new Map<string, Responded>();
  /** Places where a chat got no response within the time that its routes may take. */
  readonly #lostChats = new Set<string>();
  /** How many chats timed out at each place. A node may still be waiting for their provider, which is no reason to hurry its reads. */
  readonly #chatTimeouts = new Map<string, number>();
  /** Of places that have responded: how many requests other than chats they left waiting since. */
  readonly #silencesInRow = new Map<string, number>();
  /** Stores that do not respond to us: nodes wait for them in vain, so none needs to be silent first. */
  readonly silentStores = new Set<ReadRequest['kind']>();

  constructor(readonly reach: Pick<ReachLedger, 'wasSilent' | 'silencesOf'>) {}

  record(request: HttpRequest, outcome: Outcome): void {
    if (request.chat !== undefined && outcome.kind === 'unanswered') this.#recordLostChat(destinationName(request.to), outcome.class);
    this.#countSilence(request, outcome);
    if (outcome.kind !== 'answered' || outcome.answer.kind !== 'http') return;
    const { headersMs, status } = outcome.answer;
    // An error may come when a node has waited for something in vain: that is not how slow it responds.
    if (status >= 500) return;
    for (const kind of request.chat === undefined ? [READS, pathOf(request)] : [CHATS]) {
      const { slowestMs, totalMs, count } = this.#of(kind);
      this.#responded.set(kind, { slowestMs: Math.max(slowestMs, headersMs), totalMs: totalMs + headersMs, count: count + 1 });
    }
  }

  /** Milliseconds to wait for the headers of this request; undefined: the limit of the cluster file. */
  headersTimeoutMs(request: HttpRequest): number | undefined {
    const place = destinationName(request.to);
    const ignored = request.chat === undefined ? (this.#chatTimeouts.get(place) ?? 0) : 0;
    const silences = Math.max(this.reach.silencesOf(place) - ignored, this.silentStores.size > 0 ? 1 : 0);
    if (silences === 0) return undefined;
    if ((this.#silencesInRow.get(place) ?? 0) >= OFTEN_SILENT) return this.#limitOfStopped(request);
    const share = silences >= OFTEN_SILENT ? 0.5 : 1;
    if (request.chat === undefined) return this.#limitOfRead(request, share);
    if (this.#lostChats.has(place)) return this.#limit(CHATS, MIN_MS * share);
    // The first one shows whether chats are lost there or slow.
    const { lateAfterMs } = request.chat;
    const leastMs = lateAfterMs === undefined ? undefined : Math.max(MIN_MS, lateAfterMs);
    return this.#limit(CHATS, leastMs) ?? (this.silentStores.size > 0 ? leastMs : undefined);
  }

  /** Milliseconds after which a request that has no response is no longer waited for by others; a chat always is, for it may put a provider into cooldown. */
  overdueAfterMs(request: HttpRequest): number {
    const limit = request.chat === undefined ? this.#limitOfRead(request) : undefined;
    if (limit === undefined) return Number.POSITIVE_INFINITY;
    return this.reach.wasSilent(destinationName(request.to)) ? MIN_OF_SILENT_MS : limit;
  }

  #recordLostChat(place: string, errorClass: ErrorClass): void {
    this.#lostChats.add(place);
    if (isTimeout(errorClass)) this.#chatTimeouts.set(place, (this.#chatTimeouts.get(place) ?? 0) + 1);
  }

  #countSilence({ to, chat }: HttpRequest, outcome: Outcome): void {
    const place = destinationName(to);
    const inRow = this.#silencesInRow.get(place);
    if (outcome.kind === 'answered') this.#silencesInRow.set(place, 0);
    const isSilent = chat === undefined && outcome.kind === 'unanswered' && outcome.class === 'headers-timeout';
    if (isSilent && inRow !== undefined) this.#silencesInRow.set(place, inRow + 1);
  }

  /** It responded until a moment and not since. That was waited for in full once; its next response ends this. */
  #limitOfStopped(request: HttpRequest): number | undefined {
    const kinds = request.chat === undefined ? [pathOf(request), READS] : [CHATS];
    const known = kinds.map((kind) => this.#of(kind)).find(({ count }) => count > 0);
    const leastMs = request.effect === 'read' ? MIN_OF_SILENT_MS : MIN_MS;
    return known === undefined ? request.chat?.lateAfterMs : Math.max(leastMs, Math.ceil((TIMES_MEAN * known.totalMs) / known.count));
  }

  #limitOfRead(request: HttpRequest, share = 1): number | undefined {
    if (request.effect !== 'read') return undefined;
    return this.#limit(pathOf(request), MIN_MS * share) ?? this.#limit(READS, MIN_OF_UNKNOWN_MS * share);
  }

  #of(kind: string): Responded {
    return this.#responded.get(kind) ?? { slowestMs: 0, totalMs: 0, count: 0 };
  }

  #limit(kind: string, leastMs: number | undefined): number | undefined {
    const { slowestMs, count } = this.#of(kind);
    return leastMs === undefined || count < ENOUGH_RESPONSES ? undefined : Math.max(leastMs, TIMES_SLOWEST * slowestMs);
  }
}
