import type { Assessment } from 'aisbf-check';
import { isEqual, omit, uniq } from 'es-toolkit';
import { routeFiles } from '../files/build-setup.js';
import type { Lab } from '../lab.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import { ReusableLab } from '../score/reusable-lab.js';
import type { LabSpec } from '../spec/spec.js';
import { type CandidateFault, faultName, listCandidateFaults, possibleFaults, type RecordedSymptoms } from './candidates.js';
import { failedOrInconclusiveCases } from './likeness.js';
import type { RecordedShape } from './recorded-shape.js';
import { findingsOfChecks, mainFindings, type ReproductionTrial, runTrial } from './trial.js';

export interface SearchOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  /** The time limit. No further fault is tried after it. */
  readonly withinMs: number;
  /** If false, faults are matched only by what fails and where, not by the ids of the findings. The default is true. */
  readonly byFinding?: boolean;
}

export interface Search {
  /** It is undefined if no trial resembles the record. */
  readonly best: ReproductionTrial | undefined;
  /** The lab into which the faults of `best` are injected. */
  readonly spec: LabSpec;
  readonly trials: readonly ReproductionTrial[];
  /** How many faults were still to be tried when the time ran out. */
  readonly untried: number;
}

const FAILED_CONTROL_CHAT = ['specs internal-error', 'specs upstream-failed'];

function symptomsOf({ view, document }: Assessment, byFinding: boolean): RecordedSymptoms {
  const findings = mainFindings(document);
  // The finding of a spec may name the spec or its route beside the component that is at fault.
  const singleSuspects = findings.filter(({ specs }) => specs !== undefined).flatMap(({ culprits }) => culprits.map((one) => [one]));
  const failures = failedOrInconclusiveCases(view).map(({ id, code }) => `${id.split('/')[0]} ${code}`);
  // A spec is not sent to a node on which a control chat has failed. The record may then have no failed test case at all.
  const unsent = failures.length > 0 ? [] : view.cells.filter(({ verdict }) => verdict.data.because === 'would-trip-cooldown');
  const [node, ...otherNodes] = uniq(unsent.flatMap(({ cell }) => cell.node ?? []));
  const suspects = [...findings.flatMap(({ culprits, rivals }) => [culprits, ...rivals]), ...singleSuspects];
  return {
    ...(byFinding ? { findings: findingsOfChecks(document) } : {}),
    suspects:
      node === undefined || otherNodes.length > 0
        ? suspects
        : [[{ factor: 'node', level: node }], ...suspects.map((group) => [...group, { factor: 'node' as const, level: node }])],
    failures: unsent.length === 0 ? failures : FAILED_CONTROL_CHAT,
  };
}

/** Returns the fault that turns the files of a healthy lab into exactly those that the nodes have. */
function faultBehindRoutes(lab: Lab): string | undefined {
  if (lab.spec.nodeRoutes === undefined) return undefined;
  const healthyFiles = routeFiles(lab.spec);
  const match = possibleFaults(lab.spec, lab).find(({ fault, target }) => {
    const { touches, previewSetup } = fault.on(lab, target);
    return lab.nodes.every(({ spec, setup }) => {
      const healthy = { ...setup.current(), ...healthyFiles };
      return isEqual(touches.includes(spec.id) ? previewSetup?.(healthy) : healthy, setup.current());
    });
  });
  return match && faultName(match);
}

/** Returns the trial that best matches the record: first by findings, then by failures. A tie goes to the earlier, likelier trial. */
const bestMatch = (trials: readonly ReproductionTrial[]): ReproductionTrial | undefined =>
  trials
    .filter(({ findsTheSame, likeness }) => findsTheSame || likeness.share > 0)
    .toSorted((a, b) => Number(b.findsTheSame) - Number(a.findsTheSame) || b.likeness.share - a.likeness.share)[0];

/** A trial with the same findings and at least this similarity ends the search. */
const MIN_CONCLUSIVE_SIMILARITY = 0.8;

const isConclusive = ({ findsTheSame, likeness }: ReproductionTrial): boolean =>
  findsTheSame && likeness.share >= MIN_CONCLUSIVE_SIMILARITY;

/**
 * Runs the recorded routes and specs first. For what they do not reproduce, it tries single faults, the most likely first.
 * If the record has several findings, it then keeps the best fault and tries adding another.
 */
export async function searchFaults(
  recorded: Assessment,
  { spec, undeclared, upstreamHeader, script = [] }: Omit<RecordedShape, 'madeUp'>,
  { engine, nodeKind, withinMs, byFinding = true }: SearchOptions,
  onTrial: (trial: ReproductionTrial) => void,
): Promise<Search> {
  await using reusableLab = new ReusableLab({ shape: { spec, undeclared }, upstreamHeader, script, engine, nodeKind });
  const endsAt = performance.now() + withinMs;
  const faultsByTrial = new Map<ReproductionTrial, readonly CandidateFault[]>();
  const result = (untried = 0): Search => ({
    best: bestMatch([...faultsByTrial.keys()]),
    spec,
    trials: [...faultsByTrial.keys()],
    untried,
  });
  async function attempt(faults: readonly CandidateFault[]): Promise<ReproductionTrial> {
    const trial = await runTrial(await reusableLab.get(), faults, recorded);
    faultsByTrial.set(trial, faults);
    onTrial(trial);
    return trial;
  }

  if (spec.specs !== undefined || spec.nodeRoutes !== undefined) {
    const trial = await attempt([]);
    const fault = trial.findsTheSame ? faultBehindRoutes(await reusableLab.get()) : undefined;
    if (fault !== undefined) {
      const best = { ...trial, faults: [fault] };
      return { best, spec: omit(spec, ['nodeRoutes']), trials: [best], untried: 0 };
    }
    if (trial.failed !== undefined && spec.specs !== undefined && findingsOfChecks(recorded.document).length > 0) {
      // The lab rejects a spec, such as one that names a drained node. The checks can still lead to the fault.
      await reusableLab.drop();
      const withoutSpecs = { spec: omit(spec, ['specs']), undeclared, upstreamHeader };
      return searchFaults(recorded, withoutSpecs, { engine, nodeKind, withinMs, byFinding }, onTrial);
    }
    if (isConclusive(trial) || trial.failed !== undefined) return result();
  }

  const candidates = listCandidateFaults(symptomsOf(recorded, byFinding), spec, { engine, nodeKind });
  let kept: readonly CandidateFault[] = [];
  while (kept.length < Math.max(1, mainFindings(recorded.document).length)) {
    const remaining = candidates.filter((candidate) => !kept.includes(candidate));
    for (const [index, candidate] of remaining.entries()) {
      // Once a trial has the same findings, only the likely candidates are still worth comparing.
      if (result().best?.findsTheSame === true && !candidate.isLikely) break;
      if (performance.now() > endsAt) return result(remaining.length - index);
      if (isConclusive(await attempt([...kept, candidate]))) return result();
    }
    const { best } = result();
    const bestFaults = (best && faultsByTrial.get(best)) ?? [];
    if (best?.findsTheSame === true || bestFaults.length <= kept.length) break;
    kept = bestFaults;
  }
  return result();
}
