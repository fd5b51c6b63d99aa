import { jsonIn } from '../contracts/captured-value.js';
import type { Observation } from '../model/observation.js';
import { heapLimitAdvice, isHeapFullerThan } from '../record/record-limits.js';

/** The rest of the heap is left for the responses in flight, their parsed form, and the reports. */
const MAX_SHARE_OF_HEAP = 0.6;
const MIN_LARGE_BODY_LENGTH = 50_000;
const MIN_LARGE_ROW_COUNT = 500;

function isLarge({ outcome }: Observation): boolean {
  const response = outcome.kind === 'answered' ? outcome.answer : undefined;
  if (response?.kind === 'sql')
    return response.rows.length >= MIN_LARGE_ROW_COUNT || JSON.stringify(response.rows).length >= MIN_LARGE_BODY_LENGTH;
  return response?.kind === 'http' && response.body.length >= MIN_LARGE_BODY_LENGTH;
}

/** A run keeps the responses of all specs. This interrupts it before V8 would abort the process, without a report or a cleanup. */
export class MemoryGuard {
  readonly #controller = new AbortController();
  readonly signal: AbortSignal = this.#controller.signal;

  /** Returns the observation, without its response if that does not fit. */
  admit(observation: Observation): Observation {
    if (observation.question.step === undefined || !isLarge(observation)) return observation;
    if (!this.signal.aborted && !isHeapFullerThan(MAX_SHARE_OF_HEAP)) {
      // Parsing it now lets the next measurement include the parsed form, which can be 20 times as large.
      if (observation.outcome.kind === 'answered') jsonIn(observation.outcome.answer);
      return observation;
    }
    const detail = `the responses of the specs are too large for ${heapLimitAdvice()}`;
    this.#controller.abort(new Error(detail));
    return { ...observation, outcome: { kind: 'withheld', because: 'interrupted', detail } };
  }
}
