import { type Finding, suspectsName } from 'aisbf-check/runs';
import { groupBy, intersection, orderBy, union, uniq, uniqBy } from 'es-toolkit';
import { type Fault, splitNodeProviderTarget } from '../../faults/define-fault.js';
import type { Suspect } from '../../faults/expect.js';
import { knownFaults } from '../../faults/registry.js';
import type { EngineName, NodeKindName } from '../../model/lab-options.js';
import type { LabSpec } from '../../topology/spec.js';
import { faultTraces } from './fault-traces.js';
import { SPECS_CHECK } from './spec-failures.js';

/** What the record shows of one finding. */
export interface RecordedSymptoms {
  /** If omitted, faults are matched only by what failed and where. */
  readonly finding?: Finding | undefined;
  /** The sets of components that may be at fault. */
  readonly suspects: readonly (readonly Suspect[])[];
  readonly failures: readonly { readonly check: string; readonly code: string; readonly httpStatus?: number | undefined }[];
}

export interface PlacedFault {
  readonly fault: Fault;
  /** It is empty if the fault takes no target. */
  readonly target: string;
}

export interface Candidate {
  /** One fault, at one or more targets. */
  readonly faults: readonly PlacedFault[];
  /** Whether the fault gives the recorded finding in the lab's own cluster. */
  readonly givesFinding: boolean;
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

const givesFinding = ({ id }: Fault, finding: Pick<Finding, 'id'> | undefined): boolean =>
  finding !== undefined && faultTraces[id]?.findings.includes(finding.id) === true;

const overlap = (left: readonly string[], right: readonly string[]): number =>
  intersection(uniq(left), right).length / Math.max(1, union(left, right).length);

/** The traces come from labs without specs, so a spec's failure is compared by its code. Only the check of sizes has a code for 413. */
function traceEndOf({ check, code, httpStatus }: RecordedSymptoms['failures'][number]): string {
  if (check !== SPECS_CHECK) return `${check} ${code}`;
  return httpStatus === 413 ? ' size-refused' : ` ${code}`;
}

/** Returns how well a fault fits, whatever its target. It is 0 if the fault cannot give these failures. */
function fitOf(fault: Fault, { finding, failures }: RecordedSymptoms): number {
  const traces = faultTraces[fault.id];
  if (traces === undefined) return UNTRACED_FIT;
  const known = failures.flatMap((failure) => traces.failures.find((trace) => trace.endsWith(traceEndOf(failure))) ?? []);
  const knownShare = known.length / Math.max(1, failures.length);
  const fit = knownShare + overlap(known, traces.failures);
  if (!givesFinding(fault, finding)) return knownShare < MIN_KNOWN_FAILURES ? 0 : fit;
  // With another cluster file, the same checks fail with other codes.
  const tracedChecks = traces.failures.map((trace) => trace.split(' ')[0] ?? '');
  return (
    fit +
    overlap(
      failures.map(({ check }) => check),
      tracedChecks,
    )
  );
}

type Placement = readonly PlacedFault[];

const isNode = ({ factor }: Suspect): boolean => factor === 'node';
const isAmong = (suspects: readonly Suspect[], { factor, level }: Suspect): boolean =>
  suspects.some((one) => one.factor === factor && one.level === level);

/** Returns the ways to break exactly these suspects with one fault: at one target, or else at one target for each of them. */
function breakingAll(targets: Placement, culpritsOf: (placed: PlacedFault) => readonly Suspect[], suspects: readonly Suspect[]) {
  const inside = targets.filter((placed) => culpritsOf(placed).every((one) => isAmong(suspects, one)));
  const breaksAll = (placement: Placement): boolean =>
    placement.length > 0 && suspects.every((one) => isAmong(placement.flatMap(culpritsOf), one));
  const singles = inside.map((placed): Placement => [placed]).filter(breaksAll);
  return singles.length > 0 ? singles : [uniqBy(inside, (placed) => suspectsName(culpritsOf(placed)))].filter(breaksAll);
}

/** Returns the ways to place one fault so that it breaks one set of suspects. */
function placements(targets: Placement, spec: LabSpec, { suspects }: RecordedSymptoms, isOfFinding: boolean): readonly Placement[] {
  const culpritsOf = ({ fault, target }: PlacedFault): readonly Suspect[] => fault.expect(spec, target).culprits;
  const at = targets[0]?.fault.at;
  if (suspects[0]?.[0]?.factor === 'everything' && at === 'node') return [targets];
  // A fault at several nodes concerns the same provider on each.
  const byProvider = Object.values(
    groupBy(targets, ({ target }) => (at === 'node/provider' ? splitNodeProviderTarget(target).provider : '')),
  );
  const exact = suspects.flatMap((set) => [...byProvider, targets].flatMap((some) => breakingAll(some, culpritsOf, set)));
  if (exact.length > 0 || !isOfFinding) return exact;
  if (at !== 'node' && at !== 'node/provider') return targets.map((placed) => [placed]);
  // Which provider or route a finding names beside its nodes depends on what the cluster file declares.
  const nodesOf = (placed: PlacedFault): readonly Suspect[] => culpritsOf(placed).filter(isNode);
  return suspects.flatMap((set) => byProvider.flatMap((some) => breakingAll(some, nodesOf, set.filter(isNode))));
}

/** Returns the ids of the faults that give a finding in the lab's own cluster. */
export const faultsKnownFor = (finding: Pick<Finding, 'id'>): readonly string[] =>
  knownFaults.filter((fault) => givesFinding(fault, finding)).map((fault) => fault.id);

/** Lists the faults of this lab that could give the recorded symptoms: those that give the finding, then the others, each by their fit. */
export function listCandidateFaults(symptoms: RecordedSymptoms, spec: LabSpec, kind: LabKind): readonly Candidate[] {
  const hasOnlyCodes = symptoms.finding === undefined || symptoms.failures.every(({ check }) => check === SPECS_CHECK);
  const candidates = Object.values(groupBy(possibleFaults(spec, kind), ({ fault }) => fault.id)).flatMap((targets) => {
    const fault = targets[0]?.fault;
    if (fault === undefined) return [];
    const fit = fitOf(fault, symptoms);
    const isOfFinding = givesFinding(fault, symptoms.finding);
    if (fit === 0 && !isOfFinding) return [];
    const isLikely = isOfFinding || (hasOnlyCodes && fit > UNTRACED_FIT) || fit >= LIKELY_FIT;
    return uniqBy(placements(targets, spec, symptoms, isOfFinding), (faults) => faults.map(faultName).join()).map((faults) => ({
      faults,
      givesFinding: isOfFinding,
      isLikely,
      fit,
    }));
  });
  return orderBy(candidates, [(one) => Number(one.givesFinding), 'fit'], ['desc']);
}
