import { destinationName } from '../../model/key.js';
import type { Outcome } from '../../model/observation.js';
import type { HttpRequest } from '../../model/probe-request.js';
import { withheld } from '../scheduler/permissions.js';

/** So many responses show that a place is slow, whatever is requested. More take minutes and show the same. */
const ENOUGH_RESPONSES = 8;
const SLOW_MS = 2000;
/** A busy machine is slow with all places alike. */
const TIMES_OTHERS = 5;

interface Responded {
  quickestMs: number;
  count: number;
}

/** Nodes, or a balancer, of which not one response came in time, while others respond many times as fast. */
export class SlowPlaces {
  readonly #places = new Map<string, Responded>();

  record({ to, chat, fresh, step }: HttpRequest, outcome: Outcome): void {
    if (step !== undefined) return;
    // Where only new connections are slow, the others tell.
    if (to.kind === 'neighbour' || chat !== undefined || fresh === true || outcome.kind !== 'answered' || outcome.answer.kind !== 'http')
      return;
    const place = destinationName(to);
    const { quickestMs, count } = this.#places.get(place) ?? { quickestMs: Number.POSITIVE_INFINITY, count: 0 };
    this.#places.set(place, { quickestMs: Math.min(quickestMs, outcome.answer.headersMs), count: count + 1 });
  }

  /**
   * The outcome to give in place of one more request to a place that is known to be slow; undefined where it is to be sent. What changes something or
   * cleans up always is, and so are the requests that show which nodes a balancer uses: fewer would miss one.
   */
  spared({ to, chat, effect, fresh }: HttpRequest): Outcome | undefined {
    const place = destinationName(to);
    if ((chat === undefined && effect !== 'read') || (to.kind === 'balancer' && fresh === true) || !this.isSlow(place)) return undefined;
    const seconds = ((this.#places.get(place)?.quickestMs ?? 0) / 1000).toFixed(1);
    return withheld('known-slow', `${to.kind === 'balancer' ? 'the balancer' : place} takes ${seconds} s or more for every response`);
  }

  /** @param place the name of a destination */
  isSlow(place: string): boolean {
    const own = this.#places.get(place);
    if (own === undefined || own.count < ENOUGH_RESPONSES || own.quickestMs < SLOW_MS) return false;
    return [...this.#places].some(
      ([other, { quickestMs, count }]) => other !== place && count >= ENOUGH_RESPONSES && TIMES_OTHERS * quickestMs <= own.quickestMs,
    );
  }
}
