import type { Fault } from '../../../packages/lab/src/faults/define-fault.js';
import { allFaults, faultTargets } from '../../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { drawSample } from '../../support/sample.js';

/** A fault at one of its possible targets. */
export interface FaultCase {
  readonly name: string;
  readonly fault: Fault;
  /** The target, or an empty string if the fault takes none. */
  readonly place: string;
}

export const isSlowFaultCase = ({ fault }: FaultCase): boolean => fault.waits;

/** Every fault of the catalogue at every target of a three-node lab, in the order of the catalogue. */
export const allCases: readonly FaultCase[] = allFaults.flatMap((fault) =>
  faultTargets(fault, labSpec({ nodes: 3 })).map(({ place: target }) => ({
    name: target === undefined ? fault.id : `${fault.id}:${target}`,
    fault,
    place: target ?? '',
  })),
);

/** An ordinary run draws this many cases. The nightly run takes all of them. */
const SAMPLE_SIZE = 6;

/** Draws a sample of the faults that need no waiting, and returns share `nth` of `of`, so that parallel files get equal shares. */
export const shareOfFaultCases = (nth: number, of: number, seed: number): readonly FaultCase[] =>
  drawSample(
    allCases.filter((one) => !isSlowFaultCase(one)),
    SAMPLE_SIZE,
    seed,
  ).filter((_, index) => index % of === nth);
