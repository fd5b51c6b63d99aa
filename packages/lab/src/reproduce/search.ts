/**
 * Searches for the faults that make a lab fail as a user's cluster did in a recorded run ("the record"). An `Assessment` is an evaluated
 * run: its `view` has the result of each test case, and its `document` has the findings.
 */
import { type Assessment, type Document, type Finding, fingerprintOf } from 'aisbf-check';
import { checksThatShow } from 'aisbf-check/runs';
import type { Lab } from '../lab.js';
import type { EngineName, LabOptions, NodeKindName } from '../lab-options.js';
import { omitUndefined } from '../omit-undefined.js';
import { runChecksOnLab } from '../score/diagnose-lab.js';
import { ReusableLab } from '../score/reusable-lab.js';
import { type CandidateFault, listCandidateFaults, type RecordedSymptoms } from './candidates.js';
import { findingsOf } from './findings-of.js';
import { compareFailures, type FailureSimilarity, failedOrInconclusiveCases } from './likeness.js';
import type { RecordedShape } from './recorded-shape.js';

export interface SearchOptions {
  readonly engine: EngineName;
  readonly nodeKind: NodeKindName;
  /** The time limit. No new trial starts after it. */
  readonly withinMs: number;
  /** If false, faults are matched only by what fails and where, not by the ids of the findings. The default is true. */
  readonly byFinding?: boolean;
}

/** One attempt to reproduce the record: the faults that were injected together, and the result. */
export interface ReproductionTrial {
  /** Each fault has the form `ID[:TARGET]`. */
  readonly faults: readonly string[];
  /** How closely the failed test cases match. Its `share` runs from 0 to 1. */
  readonly likeness: FailureSimilarity;
  /** Whether the lab has exactly the findings of the record, with the same suspects. */
  readonly findsTheSame: boolean;
  /** The titles of the lab's findings. */
  readonly found: readonly string[];
  /** The ids of a few checks that produce the first finding on their own. It is set only if a rerun confirmed this. */
  readonly checks?: readonly string[];
  /** The error, if the trial could not be completed. */
  readonly failed?: string;
}

export interface Search {
  /** It is undefined if no fault resembles the record. */
  readonly best: ReproductionTrial | undefined;
  /** All trials, in the order in which they ran. */
  readonly trials: readonly ReproductionTrial[];
}

/** Returns the errors that the user has not waived, or all findings if there are none. Warnings depend on the machine. */
function mainFindings({ findings }: Document): readonly Finding[] {
  const errors = findings.filter(({ severity, waived }) => severity !== 'warning' && waived === null);
  return errors.length > 0 ? errors : findings;
}

/** Returns a text that is equal for 2 runs with the same main findings. */
const signatureOf = (document: Document): string => mainFindings(document).map(fingerprintOf).toSorted().join('\n');

function symptomsOf({ view, document }: Assessment, byFinding: boolean): RecordedSymptoms {
  const findings = mainFindings(document);
  return {
    ...(byFinding ? { findings } : {}),
    // Alternative suspects that the record could not rule out are tried too.
    suspects: findings.flatMap(({ culprits: suspects, rivals: alternatives }) => [suspects, ...alternatives]),
    failures: failedOrInconclusiveCases(view).map(({ id: testCaseId, code }) => {
      const [checkId] = testCaseId.split('/');
      return `${checkId} ${code}`;
    }),
  };
}

/** Returns the fewest checks that produce the first finding. It reruns those checks, and returns undefined if the finding is then missing. */
async function neededChecks(
  lab: Lab,
  { view, document }: Pick<Assessment, 'view' | 'document'>,
  observeMs?: number,
): Promise<readonly string[] | undefined> {
  const [finding] = document.findings;
  if (finding === undefined) return undefined;
  const checks = checksThatShow(view, finding);
  if (checks === undefined) return undefined;
  const repeatedFindings = await findingsOf(lab, checks, observeMs);
  return repeatedFindings.some((repeated) => fingerprintOf(repeated) === fingerprintOf(finding)) ? checks : undefined;
}

/** Whether a trial must watch the nodes for a while. A `node-health` test that did not pass hints at a node that fails intermittently. */
const needsObservation = ({ view }: Assessment): boolean => failedOrInconclusiveCases(view).some(({ id }) => id.startsWith('node-health/'));

const faultName = ({ fault, target }: CandidateFault): string => (target === '' ? fault.id : `${fault.id}:${target}`);

/** Injects the faults in order, diagnoses the lab, and reverts them. */
async function runTrial(lab: Lab, candidates: readonly CandidateFault[], recorded: Assessment): Promise<ReproductionTrial> {
  const faults = candidates.map(faultName);
  const targetedFaults = candidates.map(({ fault, target }) => fault.on(lab, target));
  // The lab reproduces 0 of the recorded failures, and has 0 more.
  const noMatch = { same: 0, of: failedOrInconclusiveCases(recorded.view).length, more: 0, share: 0 };
  let trial: ReproductionTrial = { faults, likeness: noMatch, findsTheSame: false, found: [] };
  try {
    for (const fault of targetedFaults) await fault.inject();
    // `undefined` keeps the default observation time, and 0 skips the extra observation.
    const observeMs = needsObservation(recorded) ? undefined : 0;
    const { view, document } = await runChecksOnLab(lab, { observeMs });
    const findsTheSame = signatureOf(document) === signatureOf(recorded.document);
    const checks = findsTheSame ? await neededChecks(lab, { view, document }, observeMs) : undefined;
    trial = {
      faults,
      likeness: compareFailures(recorded.view, view),
      findsTheSame,
      found: document.findings.map(({ title }) => title),
      ...omitUndefined({ checks }),
    };
  } catch (error) {
    trial = { ...trial, failed: error instanceof Error ? error.message : String(error) };
  }
  for (const fault of targetedFaults.toReversed()) {
    // If a revert fails and leaves the lab unhealthy, the lab is replaced before the next trial.
    await fault.revert().catch(() => undefined);
  }
  return trial;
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
 * Tries single faults, the most likely first. If the record has several findings, the search then keeps the best fault and tries
 * adding another.
 *
 * @param onTrial is called after each trial
 */
export async function searchFaults(
  recorded: Assessment,
  { spec, undeclared, upstreamHeader }: Omit<RecordedShape, 'madeUp'>,
  options: SearchOptions,
  onTrial: (trial: ReproductionTrial) => void,
): Promise<Search> {
  const { engine, nodeKind, withinMs, byFinding = true } = options;
  const candidates = listCandidateFaults(symptomsOf(recorded, byFinding), spec, { engine, nodeKind });
  const labOptions: LabOptions = { shape: { spec, undeclared }, upstreamHeader, engine, nodeKind };
  await using reusableLab = new ReusableLab(labOptions);
  const endsAt = performance.now() + withinMs;
  const trials: ReproductionTrial[] = [];
  const maxFaults = Math.max(1, mainFindings(recorded.document).length);
  let keptFaults: readonly CandidateFault[] = [];
  let best: ReproductionTrial | undefined;
  // Each round tries to add one more fault to the faults that were kept from the previous rounds.
  while (keptFaults.length < maxFaults) {
    const round: { readonly trial: ReproductionTrial; readonly combination: readonly CandidateFault[] }[] = [];
    for (const candidate of candidates) {
      if (keptFaults.includes(candidate)) continue;
      // Once a trial has the same findings, only the likely candidates are still worth comparing.
      const hasMatch = round.some(({ trial }) => trial.findsTheSame);
      const isWorthTrying = !hasMatch || candidate.isLikely;
      if (!isWorthTrying || performance.now() > endsAt) break;
      const combination = [...keptFaults, candidate];
      const trial = await runTrial(await reusableLab.get(), combination, recorded);
      onTrial(trial);
      trials.push(trial);
      round.push({ trial, combination });
      if (isConclusive(trial)) return { best: trial, trials };
    }
    const bestOfRound = bestMatch(round.map(({ trial }) => trial));
    const isBetter = bestOfRound !== undefined && (bestOfRound.findsTheSame || bestOfRound.likeness.share > (best?.likeness.share ?? 0));
    if (!isBetter) break;
    best = bestOfRound;
    if (best.findsTheSame) break;
    keptFaults = round.find(({ trial }) => trial === bestOfRound)?.combination ?? keptFaults;
  }
  return { best, trials };
}
