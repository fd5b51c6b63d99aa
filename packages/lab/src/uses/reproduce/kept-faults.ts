import { difference } from 'es-toolkit';
import { faultName, type PlacedFault } from './candidates.js';

/** Says whether a trial reproduced one recorded finding. */
export interface FindingState {
  /** Whether the finding decides the result. */
  readonly isMain: boolean;
  /** `similar` means that the lab has the failures of the finding, and `same` that it also has its id and variant. */
  readonly match: 'missing' | 'similar' | 'same';
  /** Whether the lab has the id and variant of the finding, even if some of its failures are missing. */
  readonly hasSameKind?: boolean;
}

export interface TriedFault extends PlacedFault {
  /** The index of the recorded finding for which the fault was injected. */
  readonly triedFor: number;
  /** The indexes of all findings that it may have caused, because one fault may be behind several. Its first trial narrows them. */
  readonly candidateFor: readonly number[];
}

export const countOf = (wanted: FindingState['match'], states: readonly FindingState[]): number =>
  states.filter(({ match }) => match === wanted).length;

/**
 * Decides whether the search goes on from a trial. A fault that misses its own finding is dropped, whatever else appeared meanwhile.
 * @param triedFor the index of the finding for which the trial added a fault
 */
export function isProgress(before: readonly FindingState[], after: readonly FindingState[], triedFor?: number): boolean {
  const losesFinding = after.some(({ isMain, match }, index) => isMain && match === 'missing' && before[index]?.match !== 'missing');
  if (losesFinding) return false;
  const gained = countOf('missing', before) - countOf('missing', after);
  if (triedFor === undefined) return gained > 0;
  const [was, is] = [before[triedFor]?.match, after[triedFor]?.match];
  return is !== 'missing' && (gained > 0 || (gained === 0 && was === 'similar' && is === 'same'));
}

export interface FaultsWithStates {
  readonly faults: readonly TriedFault[];
  readonly states: readonly FindingState[];
}

/** Limits `candidateFor` of each added fault to the findings that appeared with it, because other faults explain the rest. */
export function narrowAddedFaults(before: FaultsWithStates, after: FaultsWithStates): readonly TriedFault[] {
  const ofReplaced = difference(before.faults, after.faults).flatMap(({ candidateFor }) => candidateFor);
  const hasAppeared = (index: number): boolean =>
    after.states[index]?.match === 'same' && (before.states[index]?.match !== 'same' || ofReplaced.includes(index));
  return after.faults.map((fault) =>
    before.faults.includes(fault) ? fault : { ...fault, candidateFor: fault.candidateFor.filter(hasAppeared) },
  );
}

/**
 * Returns the faults that may be named as a cause. The others only give similar failures.
 * @param control the states without any fault. No fault is the cause of a finding that the lab has without it.
 */
export function causesAmong(
  faults: readonly TriedFault[],
  states: readonly FindingState[],
  control: readonly FindingState[] = [],
): readonly string[] {
  const gives = (index: number): boolean => states[index]?.match === 'same' && control[index]?.hasSameKind !== true;
  const isCause = ({ triedFor, candidateFor }: TriedFault): boolean => {
    const own = states[triedFor]?.match ?? 'missing';
    const givesOther = candidateFor.some((index) => states[index]?.isMain === true && gives(index));
    return gives(triedFor) || (own !== 'missing' && givesOther);
  };
  return faults.filter(isCause).map(faultName);
}
