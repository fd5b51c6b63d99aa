import type { Fault } from '../../../packages/lab/src/faults/define-fault.js';
import { allFaults, faultTargets } from '../../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { drawn } from '../../support/sample.js';

/** A fault at one of the places where it can stand. */
export interface FaultCase {
  readonly name: string;
  readonly fault: Fault;
  /** Empty where the fault has no place. */
  readonly place: string;
}

export const isWaitedFor = ({ fault }: FaultCase): boolean => fault.waits;

/** Every fault of the catalogue at every place of a three-node lab, in its order. */
export const allCases: readonly FaultCase[] = allFaults.flatMap((fault) =>
  faultTargets(fault, labSpec({ nodes: 3 })).map(({ place: target }) => ({
    name: target === undefined ? fault.id : `${fault.id}:${target}`,
    fault,
    place: target ?? '',
  })),
);

/** Those that an ordinary run takes of the whole matrix, which the nightly run takes. */
const SAMPLE = 6;

/** Every `of`-th of those drawn among what is not waited for, so that files which run side by side have the same share. */
export const share = (nth: number, of: number, seed: number): readonly FaultCase[] =>
  drawn(
    allCases.filter((one) => !isWaitedFor(one)),
    SAMPLE,
    seed,
  ).filter((_, index) => index % of === nth);
