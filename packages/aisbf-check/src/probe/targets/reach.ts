import { isTimeout } from '../../model/lost-connection.js';
import type { ErrorClass, Outcome } from '../../model/observation.js';

const UNREACHABLE: ReadonlySet<ErrorClass> = new Set(['connect-timeout', 'unreachable', 'proxy']);

/** After so many time-outs in a row, a place that responded before has stopped, if some of them could wait for nothing behind it. */
const STOPPED_AFTER = 12;
const STOPPED_AFTER_OWN = 2;

interface Reachability {
  answered: boolean;
  silences: number;
  /** Time-outs since its last response, and those of them that were its own. */
  streak: { readonly all: number; readonly own: number };
  /** The outcome that settled it. */
  gone?: Extract<Outcome, { kind: 'unanswered' }>;
}

/**
 * Places that cannot be reached, so that a run over nodes that do not exist ends soon. A place that never answered and could not be
 * connected to (or kept silent `silencesBearable` times) is not dialled again. A refused connection costs nothing and proves
 * nothing about the next, so it does not count.
 */
export class ReachLedger {
  readonly #places = new Map<string, Reachability>();

  constructor(readonly silencesBearable: number) {}

  /** @param isOwn false: the request may have waited for a store or a provider behind the place */
  record(place: string, outcome: Outcome, isOwn = false): void {
    const known = this.#places.get(place) ?? { answered: false, silences: 0, streak: { all: 0, own: 0 } };
    this.#places.set(place, known);
    if (outcome.kind === 'answered') {
      known.answered = true;
      known.streak = { all: 0, own: 0 };
    }
    if (outcome.kind !== 'unanswered') return;
    if (isTimeout(outcome.class)) {
      known.silences++;
      known.streak = { all: known.streak.all + 1, own: known.streak.own + Number(isOwn) };
    }
    if (UNREACHABLE.has(outcome.class) || known.silences >= this.silencesBearable) known.gone ??= outcome;
  }

  /** Whether a request to it had no response in time. */
  wasSilent(place: string): boolean {
    return this.silencesOf(place) > 0;
  }

  /** How many requests to it had no response in time. */
  silencesOf(place: string): number {
    return this.#places.get(place)?.silences ?? 0;
  }

  /** The outcome to give instead of asking, or undefined where asking makes sense. */
  knownOutcome(place: string): Outcome | undefined {
    const known = this.#places.get(place);
    if (!known?.gone) return undefined;
    if (known.answered && (known.streak.all < STOPPED_AFTER || known.streak.own < STOPPED_AFTER_OWN)) return undefined;
    // What a proxy says is whole: it names what is not reached, and what to do.
    if (known.gone.class === 'proxy') return known.gone;
    return { ...known.gone, message: `known unreachable, not probed again: ${known.gone.message}` };
  }
}
