import { type Finding, type Suspect, suspectsName } from 'aisbf-check';
import { groupBy, orderBy, union, uniq } from 'es-toolkit';
import type { Fault } from '../faults/define-fault.js';
import { knownFaults } from '../faults/registry.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import type { LabSpec } from '../spec/spec.js';
import { faultTraces } from './fault-traces.js';
import { SPECS_CHECK } from './spec-failures.js';

/** What the record shows of one finding. */
export interface RecordedSymptoms {
  /** If omitted, faults are matched only by what failed and where. */
  readonly finding?: Finding | undefined;
  /** The sets of components that may be at fault. */
  readonly suspects: readonly (readonly Suspect[])[];
  readonly failures: readonly { readonly check: string; readonly code: string }[];
}

export interface PlacedFault {
  readonly fault: Fault;
  /** It is empty if the fault takes no target. */
  readonly target: string;
}

export interface Candidate {
  /** One fault, at one or more targets. */
  readonly faults: readonly PlacedFault[];
  /** Whether the fault is known for the finding, or for little else than its failures. */
  readonly isLikely: boolean;
}

type LabKind = { readonly engine: EngineName; readonly nodeKind: NodeKindName };

const NO_TARGET = '';
/** The traces come from one shape of cluster, so they may lack some failures that a fault causes in another. */
const MIN_KNOWN_FAILURES = 0.6;
const LIKELY_FIT = 1.6;
/** A fault that no stored record has is tried last, and only where it breaks the suspects. */
const UNTRACED_FIT = 0.01;

function possibleTargets(fault: Fault, spec: LabSpec): readonly string[] {
  if (!fault.isPossible(spec)) return [];
  const targets = fault.targets(spec);
  if (targets.length > 0) return targets;
  return fault.at === 'none' ? [NO_TARGET] : [];
}

export const faultName = ({ fault, target }: PlacedFault): string => (target === NO_TARGET ? fault.id : `${fault.id}:${target}`);

export const possibleFaults = (spec: LabSpec, { engine, nodeKind }: LabKind): readonly PlacedFault[] =>
  knownFaults
    .filter((fault) => (fault.engine ?? engine) === engine && (nodeKind === 'fake' || fault.released))
    .flatMap((fault) => possibleTargets(fault, spec).map((target) => ({ fault, target })));

/** Returns how well a fault fits, whatever its target. It is 0 if the fault cannot give these failures. */
function fitOf(fault: Fault, { finding, failures }: RecordedSymptoms): number {
  const traces = faultTraces[fault.id];
  if (traces === undefined) return UNTRACED_FIT;
  // The traces come from labs without specs, so only the code of a spec's failure can be compared.
  const known = failures.flatMap(
    ({ check, code }) => traces.failures.find((trace) => trace.endsWith(`${check === SPECS_CHECK ? '' : check} ${code}`)) ?? [],
  );
  const hasFinding = finding !== undefined && traces.findings.includes(finding.id);
  const knownShare = known.length / Math.max(1, failures.length);
  const isUntraced = traces.failures.length === 0 || failures.length === 0;
  if (knownShare < MIN_KNOWN_FAILURES && !(hasFinding && (knownShare > 0 || isUntraced))) return 0;
  return 2 * Number(hasFinding) + knownShare + uniq(known).length / Math.max(1, union(known, traces.failures).length);
}

/** Returns the ways to place one fault so that it breaks the suspects: at one target, at one for each suspect, or at all nodes. */
function placements(targets: readonly PlacedFault[], spec: LabSpec, { suspects }: RecordedSymptoms): readonly (readonly PlacedFault[])[] {
  const breaking = (group: readonly Suspect[]) =>
    targets.filter(({ fault, target }) => suspectsName(fault.expect(spec, target).culprits) === suspectsName(group));
  const singles = uniq(suspects.flatMap(breaking)).map((placed) => [placed]);
  const [culprits = []] = suspects;
  if (culprits[0]?.factor === 'everything' && targets[0]?.fault.at === 'node') return [targets];
  const atEach = culprits.flatMap((suspect) => breaking([suspect]).slice(0, 1));
  return culprits.length > 1 && atEach.length === culprits.length ? [atEach] : singles;
}

/** Returns the ids of the faults that give a finding in the lab's own cluster. */
export const faultsKnownFor = ({ id }: Pick<Finding, 'id'>): readonly string[] =>
  knownFaults.filter((fault) => faultTraces[fault.id]?.findings.includes(id)).map((fault) => fault.id);

/** Lists the faults of this lab that could give the recorded symptoms, the most likely first. */
export function listCandidateFaults(symptoms: RecordedSymptoms, spec: LabSpec, kind: LabKind): readonly Candidate[] {
  const candidates = Object.values(groupBy(possibleFaults(spec, kind), ({ fault }) => fault.id)).flatMap((targets) => {
    const fault = targets[0]?.fault;
    const fit = fault === undefined ? 0 : fitOf(fault, symptoms);
    if (fault === undefined || fit === 0) return [];
    const placed = placements(targets, spec, symptoms);
    // A fault with one target needs no suspect to place it.
    const isOfFinding = targets.length === 1 && faultTraces[fault.id]?.findings.includes(symptoms.finding?.id ?? '') === true;
    return placed.length === 0 && isOfFinding ? [{ faults: targets, fit: fit / 2 }] : placed.map((faults) => ({ faults, fit }));
  });
  const hasOnlyCodes = symptoms.finding === undefined || symptoms.failures.every(({ check }) => check === SPECS_CHECK);
  return orderBy(candidates, ['fit'], ['desc']).map(({ faults, fit }) => ({
    faults,
    isLikely: (hasOnlyCodes && fit > UNTRACED_FIT) || fit >= LIKELY_FIT,
  }));
}
