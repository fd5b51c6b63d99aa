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
  /**
   * The indexes of the findings that the fault may have caused, because one fault may be behind several. At first these are all findings
   * that have it as a candidate. After its first trial, only those remain that appeared in that trial.
   */
  readonly candidateFor: readonly number[];
}

export const countOf = (wanted: FindingState['match'], states: readonly FindingState[]): number =>
  states.filter(({ match }) => match === wanted).length;

/**
 * Decides whether the search keeps what a trial injected, and adds later faults to it. The trial must show more findings than before, or
 * turn a similar one into the same, and must lose none that decides the result. A fault is dropped if its own finding is still missing.
 * @param before the states with what the search has kept so far
 * @param triedFor the index of the finding for which the trial added a fault. A replay has none.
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
  // If the trial replaced a fault and a finding of that fault remained, the new fault gives it.
  const ofReplaced = difference(before.faults, after.faults).flatMap(({ candidateFor }) => candidateFor);
  const hasAppeared = (index: number): boolean =>
    after.states[index]?.match === 'same' && (before.states[index]?.match !== 'same' || ofReplaced.includes(index));
  return after.faults.map((fault) =>
    before.faults.includes(fault) ? fault : { ...fault, candidateFor: fault.candidateFor.filter(hasAppeared) },
  );
}

/**
 * Returns the faults that may be named as a cause. Such a fault gives the very finding for which it was tried, or else similar failures
 * for that one and another finding that decides the result. The other faults only give similar failures.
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
