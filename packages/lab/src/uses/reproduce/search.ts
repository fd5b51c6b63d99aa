import type { Suspect } from 'aisbf-check/runs';
import { difference, isEqual, omit, orderBy, union, uniq, uniqBy } from 'es-toolkit';
import type { EngineName, NodeKindName } from '../../model/lab-options.js';
import type { RecordedShape } from '../../team-files/run-record/recorded-shape.js';
import type { LabSpec } from '../../topology/spec.js';
import { type Candidate, faultName, listCandidateFaults, type RecordedSymptoms } from './candidates.js';
import { causesAmong, isProgress, narrowAddedFaults, type TriedFault } from './kept-faults.js';
import type { ReproductionPlan } from './plan-reproduction.js';
import type { RecordedFinding, RecordedResults } from './recorded-findings.js';
import type { ReplayDepth } from './recorded-replay.js';
import type { SearchLab } from './search-lab.js';
import { isSpecCase } from './spec-failures.js';
import { abortAfter } from './time-limit.js';
import { type Attempt, nothingShown, type ReproductionTrial, type TrialSetup } from './trial.js';

export interface SearchOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  readonly python?: string;
  /** The time limit. It also ends the trial that is running. */
  readonly withinMs: number;
  /** If false, faults are matched only by what fails and where, not by the ids of the findings. The default is true. */
  readonly byFinding?: boolean;
}

export interface Search {
  /** There is no best attempt if no trial resembles the record. */
  readonly best: Attempt | undefined;
  /** The lab into which the faults of `best` are injected. */
  readonly spec: LabSpec;
  readonly trials: readonly ReproductionTrial[];
  /** The number of trials that were left when the time ran out. */
  readonly untried: number;
}

/** The number of likely faults that a finding gets before its replay. Faults that give the finding itself are tried beyond that number. */
const FAULTS_BEFORE_REPLAY = 3;

const LISTINGS_CHECK = 'same-inventory';

/** Describes a recorded finding in the terms by which faults are chosen: its suspects, and its failed checks. */
function symptomsOf({ finding, failures }: RecordedFinding, spec: LabSpec, byFinding: boolean): RecordedSymptoms {
  const { culprits, rivals, specs } = finding;
  // The second field of a test's id is its node, or `-` for the balancer.
  const failingNodes = uniq(failures.map(({ id }) => decodeURIComponent(id.split('/')[1] ?? '-'))).filter((id) => id !== '-');
  const failingTargets: readonly Suspect[] =
    failingNodes.length === 0 ? [{ factor: 'entry', level: 'balancer' }] : failingNodes.map((level) => ({ factor: 'node', level }));
  const failsEverywhere = failingNodes.length > 1 && failingNodes.length >= spec.nodes.length;
  const withTargets = failsEverywhere ? [] : [failingTargets, ...culprits.map((culprit) => [culprit, ...failingTargets])];
  // The finding of a spec may name the spec or its route beside the component that is at fault, or instead of that component.
  const suspectsOfSpec = specs === undefined ? [] : [...culprits.map((culprit) => [culprit]), ...withTargets];
  return {
    finding: byFinding ? finding : undefined,
    suspects: [culprits, ...rivals, ...suspectsOfSpec],
    failures: failures.map(({ id, code, httpStatus }) => ({ check: id.split('/')[0] ?? '', code, httpStatus })),
  };
}

const isShown = ({ outcome }: Pick<ReproductionTrial, 'outcome'>): boolean => outcome !== 'not-reproduced';

/** A tie goes to the trial that the search kept, and then to the earlier, likelier one. */
function bestMatch(attempts: readonly Attempt[], kept: Attempt | undefined): Attempt | undefined {
  const resembling = attempts.filter(({ trial }) => trial.findings.some((finding) => isShown(finding) || finding.same > 0));
  return orderBy(
    resembling,
    [
      ({ trial }) => Number(isShown(trial)),
      ({ trial }) => trial.findings.filter(isShown).length,
      (one) => Number(one === kept),
      ({ trial }) => trial.likeness.share,
    ],
    ['desc'],
  )[0];
}

/**
 * Credits the trial without faults to the fault that gives the nodes their recorded routes. That trial stood for every finding, so the
 * fault is a cause if one finding has the same id and variant.
 */
async function withFaultBehindRoutes(
  lab: SearchLab,
  withoutFaults: Attempt,
  fault: string,
  recorded: RecordedResults,
  signal: AbortSignal,
): Promise<Attempt> {
  const hasSameFinding = ({ states }: Attempt): boolean => states.some(({ isMain, match }) => isMain && match === 'same');
  // The variant may need the checks that pass, or a listing that the recorded run read only to detect the release.
  const withAllChecks = { ...recorded, failingChecks: union(recorded.checks, [LISTINGS_CHECK]) };
  const isCause = hasSameFinding(withoutFaults) || hasSameFinding(await lab.runTrial(withoutFaults.setup, withAllChecks, signal));
  return { ...withoutFaults, trial: { ...withoutFaults.trial, faults: [fault], causes: isCause ? [fault] : [] } };
}

/**
 * Some recorded nodes failed direct requests, but served the balancer. A fault may break both links, so this takes those nodes out of the
 * lab's balancer. It keeps the earlier trial if that one matches the record better.
 */
async function withoutServingNodes(
  lab: SearchLab,
  best: Attempt,
  { recorded, servingNodes }: ReproductionPlan,
  signal: AbortSignal,
): Promise<Attempt> {
  const { setup, states, trial } = best;
  if (servingNodes.length === 0 || setup.faults.length === 0 || !isShown(trial) || signal.aborted) return best;
  const withHidden = await lab.runTrial({ ...setup, hiddenNodes: union(setup.hiddenNodes ?? [], servingNodes) }, recorded, signal);
  const isAsClose = isEqual(withHidden.states, states) && withHidden.trial.likeness.more <= trial.likeness.more;
  return isAsClose ? { ...withHidden, trial: { ...withHidden.trial, causes: trial.causes ?? [] } } : best;
}

interface SearchSetup extends TrialSetup {
  readonly faults: readonly TriedFault[];
}

/**
 * Runs the recorded routes and specs first. For each finding that they do not show, it tries the likeliest faults, and keeps one that fits.
 * It then replays the responses of the findings that remain. If one that decides the result is still missing, it tries the other faults.
 * @param createLab the search disposes of each lab that it creates
 */
export async function searchFaults(
  plan: ReproductionPlan,
  options: SearchOptions,
  createLab: (shape: RecordedShape) => SearchLab,
  onTrial: (trial: ReproductionTrial) => void,
): Promise<Search> {
  const { recorded, shape } = plan;
  const endsAt = performance.now() + options.withinMs;
  const signal = abortAfter(options.withinMs);
  async function searchShape(labShape: RecordedShape): Promise<Search> {
    await using lab = createLab(labShape);
    return await searchInLab(lab, { ...plan, shape: labShape }, { ...options, endsAt, signal }, onTrial);
  }
  const search = await searchShape(shape);
  const wereSpecsRejected = search.trials.some(({ faults, replays, failed }) => faults.length === 0 && !replays && failed !== undefined);
  const hasFailedCheck = recorded.findings.some(({ cases }) => !cases.every(isSpecCase));
  // The lab may reject a spec, such as one that names a drained node. The failed checks can still lead to the fault.
  return wereSpecsRejected && !signal.aborted && shape.spec.specs !== undefined && hasFailedCheck
    ? searchShape({ ...shape, spec: omit(shape.spec, ['specs']) })
    : search;
}

async function searchInLab(
  lab: SearchLab,
  plan: ReproductionPlan,
  options: SearchOptions & { readonly endsAt: number; readonly signal: AbortSignal },
  onTrial: (trial: ReproductionTrial) => void,
): Promise<Search> {
  const { recorded } = plan;
  const { spec } = plan.shape;
  const { withinMs, endsAt, signal, byFinding = true } = options;
  const attempts: Attempt[] = [];
  // This is a set, because one fault comes up for each finding that it fits, and again when all faults are tried.
  const untried = new Set<string>();
  // The search adds each further fault or replay to those that it has kept.
  let kept: SearchSetup = { faults: [] };
  let keptAttempt: Attempt | undefined;
  const keptStates = () => keptAttempt?.states ?? nothingShown(recorded);
  const openFindings = () => recorded.findings.filter((_, index) => keptStates()[index]?.match === 'missing');
  // A finding is open while the lab does not show it. A main finding is one that decides the result.
  const hasOpenMain = (): boolean => openFindings().some(({ isMain }) => isMain);

  /**
   * Runs a trial, and keeps its setup if it shows more of the record. A fault that fits several findings runs once, and is judged for each.
   * @param triedFor the index of the finding for which a fault was added
   */
  async function trySetup(setup: SearchSetup, triedFor?: number): Promise<void> {
    const earlier = attempts.find(({ trial }) => triedFor !== undefined && isEqual(trial.faults, setup.faults.map(faultName)));
    if (earlier !== undefined && earlier.setup.replay !== setup.replay) return;
    const key = JSON.stringify([setup.faults.map(faultName), setup.replay]);
    if (earlier === undefined && attempts.length > 0 && (signal.aborted || performance.now() > endsAt)) {
      untried.add(key);
      return;
    }
    // A replay hides its own failures. Faults and routes break the node itself, so the balancer has to avoid it.
    const hiddenNodes = setup.faults.length > 0 || spec.nodeRoutes !== undefined ? plan.hiddenNodes : [];
    const attempt = earlier ?? (await lab.runTrial({ ...setup, hiddenNodes }, recorded, signal));
    if (earlier === undefined && signal.aborted && attempt.trial.failed !== undefined) untried.add(key);
    const isKept = isProgress(keptStates(), attempt.states, triedFor);
    if (earlier !== undefined && !isKept) return;
    const control = attempts.find((one) => one.setup.faults.length === 0 && one.setup.replay === undefined)?.states;
    const faults = narrowAddedFaults({ faults: kept.faults, states: keptStates() }, { faults: setup.faults, states: attempt.states });
    const result = { ...attempt, trial: { ...attempt.trial, causes: causesAmong(faults, attempt.states, control) } };
    attempts[earlier === undefined ? attempts.length : attempts.indexOf(earlier)] = result;
    if (earlier === undefined) onTrial(result.trial);
    if (isKept) [kept, keptAttempt] = [{ ...setup, faults }, result];
  }

  /** Returns the kept faults that a candidate replaces, or undefined if the candidate is not needed. */
  function faultsReplacedBy(
    { faults: [first], givesFinding }: Candidate,
    triedFor: number,
    hasTime: boolean,
  ): readonly TriedFault[] | undefined {
    const match = keptStates()[triedFor]?.match;
    if (match === 'missing') return [];
    // The same fault with another provider may also give the findings that are still open.
    const withOtherProvider = kept.faults.filter(({ fault }) => fault.at === 'node/provider' && fault === first?.fault);
    if (withOtherProvider.length > 0 && hasOpenMain()) return withOtherProvider;
    // Another fault may give the finding itself, where the kept one gives only similar failures.
    const similar = kept.faults.filter((fault) => fault.triedFor === triedFor);
    return match === 'similar' && similar.length > 0 && givesFinding && hasTime ? similar : undefined;
  }

  async function tryFaults(findings: readonly RecordedFinding[], which: 'likely' | 'all'): Promise<void> {
    const candidateLists = findings.map((finding) => ({
      triedFor: recorded.findings.indexOf(finding),
      candidates: listCandidateFaults(symptomsOf(finding, spec, byFinding), spec, options),
    }));
    const findingsWith = (fault: string): readonly number[] =>
      candidateLists
        .filter(({ candidates }) => candidates.some(({ faults }) => faults.map(faultName).includes(fault)))
        .map(({ triedFor }) => triedFor);
    for (const { triedFor, candidates } of candidateLists) {
      for (const [index, candidate] of candidates.filter(({ isLikely }) => isLikely || which === 'all').entries()) {
        // Half of the time is kept for the replay.
        const hasTime = performance.now() < endsAt - withinMs / 2;
        if (which === 'likely' && index >= FAULTS_BEFORE_REPLAY && !(candidate.givesFinding && hasTime)) break;
        const replaced = faultsReplacedBy(candidate, triedFor, hasTime);
        if (replaced === undefined) continue;
        const added = candidate.faults.map((fault) => ({ ...fault, triedFor, candidateFor: findingsWith(faultName(fault)) }));
        await trySetup({ ...kept, faults: uniqBy([...difference(kept.faults, replaced), ...added], faultName) }, triedFor);
      }
    }
  }

  async function tryReplay(depths: readonly ReplayDepth[]): Promise<void> {
    const replayed = union(kept.replayed ?? [], openFindings());
    const replays = depths.map((depth) => plan.replayOf(replayed, depth));
    for (const replay of replays.filter(({ responses = [], providers = [] }) => responses.length + providers.length > 0)) {
      const wasTried = attempts.some(({ setup }) => isEqual(setup.replay, replay) && isEqual(setup.faults, kept.faults));
      if (hasOpenMain() && !wasTried) await trySetup({ faults: kept.faults, replay, replayed });
    }
  }

  if (spec.specs !== undefined || spec.nodeRoutes !== undefined) await trySetup(kept);
  const [withoutFaults] = attempts;
  if (withoutFaults?.trial.failed !== undefined) return { best: undefined, spec, trials: [withoutFaults.trial], untried: untried.size };
  const fault = openFindings().length === 0 ? await lab.faultBehindRoutes() : undefined;
  if (withoutFaults !== undefined && fault !== undefined) {
    const best = await withFaultBehindRoutes(lab, withoutFaults, fault, recorded, signal);
    return { best, spec: omit(spec, ['nodeRoutes']), trials: [best.trial], untried: 0 };
  }

  // For bad members the replay comes first. A fault would break every model and prompt of the provider, and has a delay of its own.
  if (plan.isDueToMembers) await tryReplay(['provider']);
  await tryFaults(openFindings(), 'likely');
  await tryReplay(['provider', 'node']);
  const openMain = openFindings().filter(({ isMain }) => isMain);
  await tryFaults(openMain, 'all');
  const closest = bestMatch(attempts, keptAttempt);
  const best = closest && (await withoutServingNodes(lab, closest, plan, signal));
  return { best, spec, trials: attempts.map(({ trial }) => trial), untried: untried.size };
}
