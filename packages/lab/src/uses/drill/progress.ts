import { durationText } from 'aisbf-check/commands';
import { sum } from 'es-toolkit';
import type { NodeKindName } from '../../model/lab-options.js';

export type StepKind = 'no outage' | 'provider' | 'node' | 'mysql' | 'redis' | 'symptom';

export interface Step {
  readonly kind: StepKind;
  /** The number of routes and specs that the step sends. */
  readonly specs: number;
}

/** Rough seconds on 2 cores, as a fixed part and a part for each spec. Only their ratios matter once some steps have ended. */
const SECONDS: Readonly<Record<NodeKindName, Readonly<Record<StepKind, readonly [number, number]>>>> = {
  fake: { 'no outage': [2, 0.2], provider: [0, 0.05], node: [0, 0.03], mysql: [0, 0.1], redis: [0, 0.1], symptom: [1.5, 0.03] },
  real: { 'no outage': [5, 2], provider: [0, 0.7], node: [2, 0.5], mysql: [0, 0.5], redis: [0, 40], symptom: [10, 1] },
};
/** The table above counts as this many measured seconds, so that a short first step cannot swing the estimate. */
const PRIOR_SECONDS = 10;

/** Logs each step with the time that is left, at the pace of the steps so far. */
export class Progress {
  readonly #seconds: readonly number[];
  readonly #startedAt: number;
  #done = 0;
  #lastEstimate = '';

  /** @param steps in the order in which they will begin */
  constructor(
    steps: readonly Step[],
    nodeKind: NodeKindName,
    readonly log: (line: string) => void,
    readonly now = (): number => performance.now(),
  ) {
    this.#seconds = steps.map(({ kind, specs }) => SECONDS[nodeKind][kind][0] + SECONDS[nodeKind][kind][1] * specs);
    this.#startedAt = now();
  }

  begin(name: string): void {
    const elapsed = (this.now() - this.#startedAt) / 1000;
    const pace = (elapsed + PRIOR_SECONDS) / (sum(this.#seconds.slice(0, this.#done)) + PRIOR_SECONDS);
    const left = sum(this.#seconds.slice(this.#done)) * pace;
    const precision = left < 60 ? 1 : 10;
    this.#done += 1;
    const leftMs = Math.max(1, Math.round(left / precision)) * precision * 1000;
    const estimate = ` (about ${durationText(leftMs)} left)`;
    // Many steps take less time than the estimate can show.
    this.log(`[${this.#done}/${this.#seconds.length}] ${name}${estimate === this.#lastEstimate ? '' : estimate}`);
    this.#lastEstimate = estimate;
  }
}
