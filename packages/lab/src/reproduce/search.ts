import type { Suspect } from 'aisbf-check';
import { isEqual, omit, orderBy, uniq, uniqWith } from 'es-toolkit';
import { routeFiles } from '../files/build-setup.js';
import type { Lab } from '../lab.js';
import type { EngineName, NodeKindName } from '../lab-options.js';
import { ReusableLab } from '../score/reusable-lab.js';
import type { LabSpec } from '../spec/spec.js';
import { faultName, listCandidateFaults, type PlacedFault, possibleFaults, type RecordedSymptoms } from './candidates.js';
import type { ReproductionPlan } from './plan-reproduction.js';
import type { RecordedFinding } from './recorded-findings.js';
import { isSpecCase } from './spec-failures.js';
import { type Attempt, type ReproductionTrial, runTrial, type TrialSetup } from './trial.js';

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
  readonly best: Attempt | undefined;
  /** The lab into which the faults of `best` are injected. */
  readonly spec: LabSpec;
  readonly trials: readonly ReproductionTrial[];
  /** How many trials were left when the time ran out. */
  readonly untried: number;
}

/** This many likely faults are tried for each finding before its responses are replayed, and all that give the finding itself. */
const FAULTS_BEFORE_REPLAY = 3;

function symptomsOf({ finding, failures }: RecordedFinding, spec: LabSpec, byFinding: boolean): RecordedSymptoms {
  const { culprits, rivals, specs } = finding;
  // The finding of a spec may name the spec or its route beside the component that is at fault, or in its place.
  const nodes = uniq(failures.map(({ id }) => decodeURIComponent(id.split('/')[1] ?? '-'))).filter((id) => id !== '-');
  const place: readonly Suspect[] =
    nodes.length === 0 ? [{ factor: 'entry', level: 'balancer' }] : nodes.map((level) => ({ factor: 'node', level }));
  const failsEverywhere = nodes.length > 1 && nodes.length >= spec.nodes.length;
  const atPlace = failsEverywhere ? [] : [place, ...culprits.map((one) => [one, ...place])];
  return {
    finding: byFinding ? finding : undefined,
    suspects: [culprits, ...rivals, ...(specs === undefined ? [] : [...culprits.map((one) => [one]), ...atPlace])],
    failures: failures.map(({ id, code }) => ({ check: id.split('/')[0] ?? '', code })),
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

const isShown = ({ outcome }: Pick<ReproductionTrial, 'outcome'>): boolean => outcome !== 'not-reproduced';

/** A tie goes to the earlier, likelier trial. */
function bestMatch(attempts: readonly Attempt[]): Attempt | undefined {
  const resembling = attempts.filter(({ trial }) => trial.findings.some((finding) => isShown(finding) || finding.same > 0));
  return orderBy(
    resembling,
    [({ trial }) => Number(isShown(trial)), ({ trial }) => trial.findings.filter(isShown).length, ({ trial }) => trial.likeness.share],
    ['desc'],
  )[0];
}

/**
 * Runs the recorded routes and specs first. For each finding that they do not show, it tries the likeliest faults, and keeps one that fits.
 * It replays the responses of the findings that remain.
 */
export async function searchFaults(
  plan: ReproductionPlan,
  options: SearchOptions,
  onTrial: (trial: ReproductionTrial) => void,
): Promise<Search> {
  const { recorded, shape } = plan;
  const { spec, undeclared, upstreamHeader, script = [] } = shape;
  const { engine, nodeKind, withinMs, byFinding = true } = options;
  await using reusableLab = new ReusableLab({ shape: { spec, undeclared }, upstreamHeader, script, engine, nodeKind });
  const endsAt = performance.now() + withinMs;
  const attempts: Attempt[] = [];
  let untried = 0;
  let kept: TrialSetup = { faults: [] };
  let open = recorded.findings;

  /** Keeps the setup if it shows more findings than the one before. */
  async function attempt(setup: TrialSetup): Promise<void> {
    if (attempts.length > 0 && performance.now() > endsAt) {
      untried += 1;
      return;
    }
    const result = await runTrial(await reusableLab.get(), setup, recorded);
    attempts.push(result);
    onTrial(result.trial);
    const stillOpen = recorded.findings.filter((_, index) => result.trial.findings[index]?.outcome === 'not-reproduced');
    if (stillOpen.length < open.length && stillOpen.every((one) => open.includes(one) || !one.isMain)) [kept, open] = [setup, stillOpen];
  }

  async function tryFaults(findings: readonly RecordedFinding[], which: 'likely' | 'all'): Promise<void> {
    for (const finding of findings) {
      const all = listCandidateFaults(symptomsOf(finding, spec, byFinding), spec, options);
      for (const [index, candidate] of all.filter(({ isLikely }) => isLikely || which === 'all').entries()) {
        // Half of the time is kept for the replay.
        const hasTime = performance.now() < endsAt - withinMs / 2;
        if (which === 'likely' && index >= FAULTS_BEFORE_REPLAY && !(candidate.givesFinding && hasTime)) break;
        // The same fault with another provider may also give the findings that are still open.
        const isReplaced = ({ fault }: PlacedFault): boolean =>
          !open.includes(finding) && fault.at === 'node/provider' && fault === candidate.faults[0]?.fault;
        const isWanted = open.includes(finding) || (open.some(({ isMain }) => isMain) && kept.faults.some(isReplaced));
        const faults: readonly PlacedFault[] = uniqWith([...kept.faults.filter((one) => !isReplaced(one)), ...candidate.faults], isEqual);
        const wasTried = attempts.some(({ trial }) => isEqual(trial.faults, faults.map(faultName)));
        if (isWanted && !wasTried) await attempt({ ...kept, faults });
      }
    }
  }

  async function tryReplay(): Promise<void> {
    const replayed = open;
    const replays = uniqWith([plan.replayOf(replayed, 'provider'), plan.replayOf(replayed, 'node')], isEqual);
    for (const replay of replays.filter(({ responses = [] }) => responses.length > 0)) {
      if (open.some(({ isMain }) => isMain)) await attempt({ faults: kept.faults, replay, replayed });
    }
  }

  if (spec.specs !== undefined || spec.nodeRoutes !== undefined) await attempt(kept);
  const [plain] = attempts;
  if (plain?.trial.failed !== undefined) {
    if (spec.specs === undefined || recorded.findings.every(({ cases }) => cases.every(isSpecCase)))
      return { best: undefined, spec, trials: [plain.trial], untried };
    // The lab rejects a spec, such as one that names a drained node. The checks can still lead to the fault.
    await reusableLab.drop();
    return searchFaults({ ...plan, shape: { ...shape, spec: omit(spec, ['specs']) } }, options, onTrial);
  }
  const fault = open.length === 0 ? faultBehindRoutes(await reusableLab.get()) : undefined;
  if (plain !== undefined && fault !== undefined) {
    const trial = { ...plain.trial, faults: [fault] };
    return { best: { ...plain, trial }, spec: omit(spec, ['nodeRoutes']), trials: [trial], untried };
  }

  await tryFaults(open, 'likely');
  await tryReplay();
  const openMain = open.filter(({ isMain }) => isMain);
  await tryFaults(openMain, 'all');
  return { best: bestMatch(attempts), spec, trials: attempts.map(({ trial }) => trial), untried };
}
