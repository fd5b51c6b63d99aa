import { type Finding, type Suspect, suspectsName } from 'aisbf-check';
import type { Fault } from '../faults/define-fault.js';
import { knownFaults } from '../faults/registry.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import type { LabSpec } from '../spec/spec.js';
import { faultTraces } from './fault-traces.js';
import { SPECS_CHECK } from './spec-failures.js';

export interface RecordedSymptoms {
  /** If omitted, faults are matched only by what failed and where. */
  readonly findings?: readonly Finding[];
  readonly suspects: readonly (readonly Suspect[])[];
  /** Each failing test case, as the check's id, a space and the code of the failure's reason. */
  readonly failures: readonly string[];
}

export interface CandidateFault {
  readonly fault: Fault;
  /** It is empty if the fault takes no target. */
  readonly target: string;
  /** Whether the fault matches the suspects, and also a finding or at least half of the failures. */
  readonly isLikely: boolean;
}

function jaccardIndex(left: readonly string[], right: readonly string[]): number {
  const all = new Set([...left, ...right]);
  const common = [...new Set(left)].filter((item) => right.includes(item));
  return all.size === 0 ? 0 : common.length / all.size;
}

const isOfSpec = (failure: string): boolean => failure.startsWith(`${SPECS_CHECK} `);
const codesOf = (failures: readonly string[]): readonly string[] => failures.map((failure) => failure.slice(failure.indexOf(' ') + 1));

/** A matching finding and matching suspects count more than similar failures. */
const WEIGHTS = { finding: 2, suspects: 2, failures: 1 } as const;

function weightOf(fault: Fault, target: string, spec: LabSpec, { findings = [], suspects, failures }: RecordedSymptoms): number {
  const knownEffects = faultTraces[fault.id] ?? { findings: [], failures: [] };
  const matchesFinding = findings.some((finding) => knownEffects.findings.includes(finding.id));
  const expectedName = suspectsName(fault.expect(spec, target).culprits);
  const matchesSuspects = suspects.some((recorded) => suspectsName(recorded) === expectedName);
  const findingWeight = matchesFinding ? WEIGHTS.finding : 0;
  const suspectsWeight = matchesSuspects ? WEIGHTS.suspects : 0;
  if (failures.length > 0 && failures.every(isOfSpec)) {
    // The known effects come from labs without specs, so only their codes can be compared.
    const similarity = jaccardIndex(codesOf(knownEffects.failures), codesOf(failures));
    const mayBeCause = similarity > 0 && (matchesSuspects || fault.at !== 'node');
    return findingWeight + suspectsWeight + (mayBeCause ? WEIGHTS.failures + similarity : 0);
  }
  return findingWeight + suspectsWeight + WEIGHTS.failures * jaccardIndex(knownEffects.failures, failures);
}

/** Ranks a fault that has no entry in `faultTraces`, from 0 to 1. */
function expectationSimilarity(fault: Fault, target: string, spec: LabSpec, { findings = [] }: RecordedSymptoms): number {
  const expected = fault.expect(spec, target);
  const comparisons = findings.map(({ symptom, layer, fix }) => [
    symptom === expected.symptom,
    layer === expected.layer,
    fix === expected.fix,
  ]);
  return Math.max(0, ...comparisons.map((isEqualByField) => isEqualByField.filter(Boolean).length / isEqualByField.length));
}

/** A fault with less weight is not worth a trial in a lab. */
const MIN_WEIGHT = 1;
/** A likely fault matches the suspects, and either a finding or half of the failures. */
const LIKELY_WEIGHT = WEIGHTS.suspects + WEIGHTS.failures / 2;

const NO_TARGET = '';

function possibleTargets(fault: Fault, spec: LabSpec): readonly string[] {
  if (!fault.isPossible(spec)) return [];
  const targets = fault.targets(spec);
  if (targets.length > 0) return targets;
  return fault.at === 'none' ? [NO_TARGET] : [];
}

type PlacedFault = Pick<CandidateFault, 'fault' | 'target'>;
type LabKind = { readonly engine: EngineName; readonly nodeKind: NodeKindName };

export const faultName = ({ fault, target }: PlacedFault): string => (target === NO_TARGET ? fault.id : `${fault.id}:${target}`);

export const possibleFaults = (spec: LabSpec, { engine, nodeKind }: LabKind): readonly PlacedFault[] =>
  knownFaults
    .filter((fault) => (fault.engine ?? engine) === engine && (nodeKind === 'fake' || fault.released))
    .flatMap((fault) => possibleTargets(fault, spec).map((target) => ({ fault, target })));

/** Lists the faults and targets that this lab supports and that resemble the recorded symptoms, the most likely first. */
export function listCandidateFaults(symptoms: RecordedSymptoms, spec: LabSpec, kind: LabKind): readonly CandidateFault[] {
  return possibleFaults(spec, kind)
    .map(({ fault, target }) => {
      const weight = weightOf(fault, target, spec, symptoms);
      const similarity = expectationSimilarity(fault, target, spec, symptoms);
      return { candidate: { fault, target, isLikely: weight >= LIKELY_WEIGHT }, weight, similarity };
    })
    .filter(({ weight }) => weight >= MIN_WEIGHT)
    .toSorted((a, b) => b.weight + b.similarity - a.weight - a.similarity)
    .map(({ candidate }) => candidate);
}
