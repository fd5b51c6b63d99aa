import { type Assessment, allChecks, type Finding, fingerprintOf, type RunView, suspectsName, testsThatShow } from 'aisbf-check/runs';
import { intersection, union, uniq } from 'es-toolkit';
import { DEFAULT_RELEASE } from 'fake-aisbf/releases';
import type { Lab } from '../../../model/lab.js';
import { compareFailures, failureOf, similarityOf } from '../likeness.js';
import type { RecordedFinding, RecordedResults } from '../recorded-findings.js';
import { diagnosisKindOf, isSameKind } from '../same-diagnosis.js';
import { isSpecCase, type JudgedCase, SPECS_CHECK } from '../spec-failures.js';
import { emptyTrial, type ReproductionTrial } from '../trial.js';
import type { RunControl } from './control-labs.js';
import { nodesWithSettings, runChecksById, type TestedFinding } from './run-checks.js';

/** Why a finding of checks gets no test. */
export type NoTest =
  | { readonly kind: 'does-not-decide' | 'custom-check' | 'passes' | 'not-run' }
  /** A lab without the team's files has the finding too. `release` is set if the lab's default release does not. */
  | { readonly kind: 'files-are-not-the-cause'; readonly release?: string }
  | { readonly kind: 'fails-otherwise'; readonly cases: readonly JudgedCase[]; readonly titles: readonly string[] };

export type CheckOutcome =
  | { readonly finding: Finding; readonly test: TestedFinding; readonly inLab: Finding; readonly extra: readonly JudgedCase[] }
  | { readonly finding: Finding; readonly test?: undefined; readonly why: NoTest };

export interface ChecksOnFiles {
  readonly outcomes: readonly CheckOutcome[];
  /** There is no trial if no check had to run. */
  readonly trial: ReproductionTrial | undefined;
}

const isOpen = ({ result }: JudgedCase): boolean => result.status === 'fail' || result.status === 'unknown';
const checkCasesOf = ({ cases }: RecordedFinding): readonly JudgedCase[] => cases.filter((one) => !isSpecCase(one));

export const restsOnChecks = (recorded: RecordedFinding): boolean => checkCasesOf(recorded).length > 0;

/** A lab does not have the team's own checks. */
const builtInChecksOf = (recorded: RecordedFinding): string[] =>
  intersection(
    allChecks.map(({ id }) => id).filter((id) => id !== SPECS_CHECK),
    checkCasesOf(recorded).map(({ test }) => test.check),
  );

/** Returns the lab's finding if it has the recorded id, variant and suspects, and one of its tests fails in a recorded way. */
function sameFindingIn(run: Assessment, view: RunView, recorded: RecordedFinding): Finding | undefined {
  const { culprits } = recorded.finding;
  const waysOf = (of: RunView, cases: readonly JudgedCase[]) => cases.map((one) => `${one.test.check} ${failureOf(of, one).signature}`);
  return run.document.findings.find(
    (other) =>
      isSameKind(recorded.kind, diagnosisKindOf(run.wordings, other)) &&
      suspectsName(other.culprits) === suspectsName(culprits) &&
      intersection(waysOf(run.view, casesOf(other, run)), waysOf(view, checkCasesOf(recorded))).length > 0,
  );
}

const casesOf = (finding: Finding, { view, causes }: Assessment): readonly JudgedCase[] =>
  view.cases.filter(({ id }) => causes.get(id)?.some((cause) => fingerprintOf(cause) === fingerprintOf(finding)));

function whyNotInLab(run: Assessment, recorded: RecordedFinding): NoTest {
  const checks = builtInChecksOf(recorded);
  const cases = run.view.cases.filter((one) => checks.includes(one.test.check) && isOpen(one));
  const titles = uniq(cases.flatMap(({ id }) => run.causes.get(id) ?? []).map(({ title }) => title));
  if (cases.length > 0) return { kind: 'fails-otherwise', cases, titles };
  const hasPassed = run.view.cases.some(({ test, result }) => checks.includes(test.check) && result.status === 'pass');
  return { kind: hasPassed ? 'passes' : 'not-run' };
}

interface CheckRun {
  readonly checks: readonly string[];
  readonly run: Assessment;
}

/** Compares a recorded finding with a run on the team's files. */
export function outcomeIn({ run, checks }: CheckRun, view: RunView, recorded: RecordedFinding, files: Lab['spec']): CheckOutcome {
  const { finding } = recorded;
  const inLab = sameFindingIn(run, view, recorded);
  if (inLab === undefined) return { finding, why: whyNotInLab(run, recorded) };
  const explained = casesOf(inLab, run).filter(isOpen);
  const mustPass = intersection(builtInChecksOf(recorded), uniq(explained.map(({ test }) => test.check)));
  const tests = testsThatShow(inLab, run);
  const passed = new Set(view.cases.filter(({ result }) => result.status === 'pass').map(({ id }) => id));
  const extra = run.view.cases.filter(
    (one) => mustPass.includes(one.test.check) && isOpen(one) && !explained.includes(one) && passed.has(one.id),
  );
  const test = { title: finding.title, checks: [...checks], mustPass, tests, nodesWithSettings: nodesWithSettings(files) };
  return { finding, inLab, extra, test };
}

/**
 * Takes the test from each finding that a lab has without the team's files too, because no change of those files could turn it green.
 * @param outcomes one for each of the findings
 */
export async function withControls(
  outcomes: readonly CheckOutcome[],
  findings: readonly RecordedFinding[],
  view: RunView,
  release: string,
  runControl: RunControl,
): Promise<readonly CheckOutcome[]> {
  const checks = uniq(outcomes.flatMap(({ test }) => test?.checks ?? []));
  const control = checks.length === 0 ? undefined : await runControl(checks, release);
  const tested = findings.filter((_, index) => outcomes[index]?.test !== undefined);
  const inAnyLab = tested.filter((one) => control !== undefined && sameFindingIn(control, view, one) !== undefined);
  const onDefault = inAnyLab.length === 0 || release === DEFAULT_RELEASE ? undefined : await runControl(checks, DEFAULT_RELEASE);
  return outcomes.map((outcome) => {
    const recorded = inAnyLab.find(({ finding }) => finding === outcome.finding);
    if (recorded === undefined) return outcome;
    const isOfRelease = onDefault !== undefined && whyNotInLab(onDefault, recorded).kind === 'passes';
    return { finding: outcome.finding, why: { kind: 'files-are-not-the-cause', ...(isOfRelease && { release }) } };
  });
}

function trialOf({ run, checks }: CheckRun, recorded: RecordedResults, outcomes: readonly CheckOutcome[]): ReproductionTrial {
  const failures = recorded.findings.flatMap((one) => one.failures);
  const inLab = run.view.cases.filter(isOpen).map((one) => failureOf(run.view, one));
  const comparison = compareFailures(failures, inLab, recorded.passed);
  const empty = emptyTrial(recorded);
  const findings = empty.findings.map((summary, index) => ({
    ...summary,
    outcome: outcomes[index]?.test === undefined ? summary.outcome : ('reproduced' as const),
    same: similarityOf(recorded.findings[index]?.failures ?? [], comparison).same,
    missing: summary.missing.filter((id) => !comparison.shown.has(id)),
  }));
  const labFindings = outcomes.flatMap((outcome) => (outcome.test === undefined ? [] : outcome.inLab));
  const findsTheSame = labFindings.length === outcomes.length;
  return {
    ...empty,
    outcome: findsTheSame ? 'reproduced' : 'not-reproduced',
    likeness: similarityOf(failures, comparison),
    findings,
    findsTheSame,
    found: run.document.findings.map(({ title }) => title),
    finding: labFindings[0],
    checks,
  };
}

/**
 * Runs the failed checks of some recorded findings on a lab of the team's files, whose providers are healthy.
 * @param start starts that lab. It is not called if no finding can get a test.
 */
export async function tryChecksOnFiles(
  view: RunView,
  recorded: RecordedResults,
  start: () => Promise<Lab>,
  runControl: RunControl,
): Promise<ChecksOnFiles> {
  const tried = recorded.findings.filter((one) => one.isMain && builtInChecksOf(one).length > 0);
  const untried = recorded.findings
    .filter((one) => !tried.includes(one))
    .map(({ finding, isMain }): CheckOutcome => ({ finding, why: { kind: isMain ? 'custom-check' : 'does-not-decide' } }));
  if (tried.length === 0) return { outcomes: untried, trial: undefined };

  const { last, outcomes: onFiles, release } = await runOnFiles(view, recorded, tried, start);
  const outcomes = await withControls(onFiles, tried, view, release, runControl);
  return { outcomes: [...outcomes, ...untried], trial: trialOf(last, { ...recorded, findings: tried }, outcomes) };
}

async function runOnFiles(view: RunView, recorded: RecordedResults, tried: readonly RecordedFinding[], start: () => Promise<Lab>) {
  await using lab = await start();
  const runOnly = async (checks: readonly string[]): Promise<CheckRun> => ({ checks, run: await runChecksById(lab, checks) });
  let last = await runOnly(recorded.failingChecks);
  let outcomes = tried.map((one) => outcomeIn(last, view, one, lab.spec));
  const allRecorded = union(recorded.failingChecks, recorded.checks);
  // A check may need the chats of another one, and the diagnosis may need the checks that pass.
  if (outcomes.some(({ test }) => test === undefined) && allRecorded.length > last.checks.length) {
    const first = outcomes;
    await lab.reset();
    last = await runOnly(allRecorded);
    outcomes = tried.map((one, index) => (first[index]?.test === undefined ? outcomeIn(last, view, one, lab.spec) : first[index]));
  }
  return { last, outcomes, release: lab.spec.release };
}
