import { difference, groupBy } from 'es-toolkit';
import { declaringFileOf, readClusterSource } from '../../../cluster-file/declaring-file.js';
import { shortageOf } from '../../../cluster-file/dns-names.js';
import type { CaseId } from '../../../model/case-id.js';
import { durationMs } from '../../../model/duration.js';
import type { RunEvent } from '../../../record/events.js';
import { remarkOnBypassedCache } from '../../../report/bypassed-cache.js';
import { remarkOnUnknownMembers } from '../../../report/cooldown-remarks.js';
import { remarkOnSpelling } from '../../../report/respelt-models.js';
import { rolloutText } from '../../../report/rollout-text.js';
import { terminalText } from '../../../report/terminal-text.js';
import { remarkOnUntestedMembers } from '../../../report/untested-members.js';
import { readShortForms } from '../../../specs/file/read-short-forms.js';
import { testFilesOf } from '../../../specs/file/spec-entries.js';
import { settleAssessment } from '../../assess.js';
import { onlyCases } from '../../only-cases.js';
import { type Subject, subjectOf } from '../../run-checks.js';
import { idsOf, narrowedBy } from '../../selected.js';
import { readBaseline } from '../../stored/baseline.js';
import { type Waited, waitForNodes } from '../../wait-for-nodes.js';
import { CaseOutcomes, NOT_IN_RUN } from '../case-outcomes.js';
import { findingTests } from '../finding-tests.js';
import { createRetry } from '../retries.js';
import { addSpent, followUpOptions, NOTHING_SPENT, runInSession } from '../session-run.js';
import { nothingSentTests, skippedSpecNotices } from '../skipped-specs.js';
import { checkTestName } from '../test-names.js';
import type { Retry, TestOutcome } from '../test-outcome.js';
import { throwWithEnvAdvice } from '../unset-variables.js';
import { checkTest, deselectedCheckTest, inconclusiveTests, unshownVerdictTests } from './check-tests.js';
import { fileOfFinding } from './finding-file.js';
import { coverageNotices, filterNotices, findingNotices } from './notices.js';
import type { FileTests, RunJob } from './protocol.js';
import { closingLines, commandForFile, pathForUser, saveRecord } from './red-run.js';
import { type RunScope, runScopeOf } from './run-scope.js';
import type { ListedSpec } from './selected-tests.js';

export interface SpecRun {
  readonly notices: readonly string[];
  /** The lines that follow Vitest's summary if a test still fails then. */
  readonly closing: readonly string[];
  readonly testsOf: (file: string) => FileTests;
  readonly retry: Retry;
}

function outcomeOf(id: CaseId, isShortForm: boolean, outcomes: CaseOutcomes): TestOutcome {
  // A short form may have no result. In a large cluster, the run calls a route with only some identities on each node.
  if (isShortForm && outcomes.resultOf(id) === undefined)
    return { state: 'skipped', message: 'the budget is too small to call each route with every identity on every node' };
  return outcomes.outcomeOf(id);
}

/** @param outcomes those of the run, or one outcome for all tests */
function suitesOf(specs: readonly ListedSpec[], file: string, outcomes: CaseOutcomes | TestOutcome): FileTests['specs'] {
  return specs
    .filter((listed) => listed.file === file)
    .map(({ spec, name, at, tests }) => ({
      name,
      location: at && { line: at.line, column: at.column },
      tests: tests.map((listedTest) => ({
        ...listedTest,
        tags: spec?.tags,
        outcome: outcomes instanceof CaseOutcomes ? outcomeOf(listedTest.id, spec === undefined, outcomes) : outcomes,
      })),
    }));
}

const CANCELLED: TestOutcome = { state: 'skipped', message: 'the run was cancelled' };

/** A cancelled run says nothing about the cluster. The plugin's reporter keeps it from passing. */
function cancelledRun({ allSpecs, listedChecks, clusterFile }: RunScope): SpecRun {
  const checks = listedChecks.map((check) => ({ name: checkTestName(check), outcome: CANCELLED, cases: [] }));
  return {
    notices: [],
    closing: [],
    testsOf: (file) => ({ findings: [], specs: suitesOf(allSpecs, file, CANCELLED), checks: file === clusterFile ? checks : [] }),
    retry: async () => [],
  };
}

async function afterRollout(subject: Subject, wait: string | undefined, signal: AbortSignal): Promise<Subject & Waited> {
  if (wait === undefined) return subject;
  // Vitest shows notices only after the run, so these lines go to its stderr.
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  return { ...subject, ...(await waitForNodes(subject.cluster, { waitMs: durationMs(wait), signal, say })) };
}

/** Routes and consistency items are tests at their lines here, even if the cluster file names no spec. */
async function withShortForms(subject: Subject, clusterFile: string): Promise<Subject> {
  if (subject.cluster.shortForms !== undefined) return subject;
  const source = await declaringFileOf(await readClusterSource(clusterFile, process.cwd()));
  return { ...subject, cluster: { ...subject.cluster, shortForms: readShortForms(source, subject.cluster) } };
}

function assertCanRun({ cluster }: Subject, { allSpecs }: RunScope, { isWatching, knownFiles, options }: RunJob): void {
  // In watch mode a new file gets a run of its own.
  const unknown = isWatching ? undefined : allSpecs.find(({ file }) => knownFiles?.has(file) === false);
  if (unknown !== undefined)
    throw new Error(
      `Failed to run the tests of ${unknown.file}: they were declared after Vitest had listed its files. Please write them before Vitest starts.`,
    );
  const [shortage] = cluster.dns?.flatMap((name) => shortageOf(name) ?? []) ?? [];
  if (cluster.nodes.length === 0)
    throw new Error(
      `Failed to find a node: ${shortage}. Please look up the name on this machine, or set the option wait to '5m' during a rollout.`,
    );
  if (allSpecs.length === 0)
    throw new Error(`Failed to find a spec: ${options.cluster} names none. Please add the line "specs: [specs/]", and a spec file there.`);
}

/**
 * Loads the cluster file and its specs, and runs the tests that Vitest has selected.
 * @throws before anything is sent, if a file or an option has a mistake
 */
export async function runSpecs(job: RunJob, signal: AbortSignal): Promise<SpecRun> {
  const { options, sessionFolder, withAllure } = job;
  const { allow, proxy, record, failOn, timeoutMs } = options;
  const warnings: string[] = [];
  const onWarning = (text: string): void => void warnings.push(terminalText(`Warning: ${text}`));
  const declared = await subjectOf({ cluster: options.cluster, allow, proxy, onWarning }).catch(throwWithEnvAdvice);
  const clusterAndChecks = await afterRollout(await withShortForms(declared, options.cluster), options.wait, signal);
  const { cluster, checks, rollout } = clusterAndChecks;
  const rolloutNote = rolloutText(rollout);
  if (rolloutNote !== undefined) warnings.push(rolloutNote);
  const scope = runScopeOf(clusterAndChecks, (await testFilesOf(options.cluster)).declaringFile, job);
  if (signal.aborted) return cancelledRun(scope);
  assertCanRun(clusterAndChecks, scope, job);
  const { allSpecs, selectedSpecs, selectedChecks, narrowed } = scope;
  const deselectedChecks = difference(scope.listedChecks, selectedChecks).map(deselectedCheckTest);
  if (selectedSpecs.length === 0 && !scope.runsClusterFile)
    return {
      notices: [...warnings, ...filterNotices(scope, job)],
      closing: [],
      testsOf: (file) => ({
        findings: [],
        specs: suitesOf(allSpecs, file, NOT_IN_RUN),
        checks: file === scope.clusterFile ? deselectedChecks : [],
      }),
      retry: async () => [],
    };

  const noProbeLocation = undefined;
  const allChecks = checks;
  const currentRun = { cluster, checks, allChecks, narrowedTo: narrowedBy(narrowed, noProbeLocation) };
  const baseline = await readBaseline(options.baseline, currentRun, process.cwd());
  const runOptions = { cluster, rollout, ...narrowed, record, failOn, timeoutMs, baseline, signal };
  const events: RunEvent[] = [];
  const run = await runInSession(sessionFolder, { ...runOptions, onEvent: (event) => void events.push(event) });
  if (signal.aborted) return cancelledRun(scope);
  const selectedIds = new Set(selectedSpecs.flatMap(({ tests }) => idsOf(tests)));
  const settleOptions = { failOn, mustRunOneOf: selectedIds, mayTestNothing: true };
  const savedIfRed = () =>
    settleAssessment(run, settleOptions).exitCode === 0 ? undefined : saveRecord(events, cluster.name, job, onWarning);
  const recordPath = run.recordPath === undefined ? savedIfRed() : pathForUser(run.recordPath, job);
  const result = { ...run, document: { ...run.document, record: recordPath ?? null } };
  const commandForSpec = (file: string, line: number): string => commandForFile(job, file, line);
  const outcomes = new CaseOutcomes(result, { ...settleOptions, withAllure, commandForSpec });
  const selectedCases = result.view.cells.filter(({ id }) => selectedIds.has(id));
  const runTests = [...findingTests(outcomes), ...inconclusiveTests(outcomes), ...nothingSentTests(outcomes, 'aisbfCheck')];
  runTests.push(...unshownVerdictTests(outcomes, runTests));
  const findingsByFile = groupBy(runTests, (finding) => fileOfFinding(finding, scope, outcomes));
  const checkTests = selectedChecks.map((check) => checkTest(check, outcomes, runTests));

  // Retries share the budget of the first run, so their spending is added up.
  let spent = addSpent(NOTHING_SPENT, result.view.record.ended?.spent);
  const retry = createRetry(outcomes, async (cases) => {
    const retryResult = await runInSession(sessionFolder, {
      ...followUpOptions(runOptions, result.view, spent),
      checks: onlyCases(checks, cases),
    });
    spent = addSpent(spent, retryResult.view.record.ended?.spent);
    return retryResult;
  });
  return {
    notices: [
      ...warnings,
      ...findingNotices(result.document, failOn),
      ...[
        ...remarkOnUnknownMembers(result.view),
        ...remarkOnSpelling(result.view),
        ...remarkOnBypassedCache(result.view),
        ...remarkOnUntestedMembers(result.view),
      ].map((remark) => terminalText(`Note: ${remark}.`)),
      ...coverageNotices(result, scope, checkTests),
      ...filterNotices(scope, job),
      ...skippedSpecNotices(selectedCases, result.view, 'aisbfCheck'),
    ],
    closing: closingLines(outcomes, job),
    testsOf: (file) => ({
      findings: findingsByFile[file] ?? [],
      specs: suitesOf(allSpecs, file, outcomes),
      checks: file === scope.clusterFile ? [...checkTests, ...deselectedChecks] : [],
    }),
    retry,
  };
}
