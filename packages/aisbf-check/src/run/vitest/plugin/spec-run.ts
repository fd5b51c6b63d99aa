import { groupBy, noop } from 'es-toolkit';
import { declaringFileOf, readClusterSource } from '../../../cluster-file/declaring-file.js';
import { shortageOf } from '../../../cluster-file/dns-names.js';
import type { CaseId } from '../../../model/case-id.js';
import { durationMs } from '../../../model/duration.js';
import type { RunEvent, RunRecord } from '../../../record/events.js';
import { rolloutText } from '../../../report/rollout-text.js';
import { costText } from '../../../report/terminal-notes.js';
import { terminalText } from '../../../report/terminal-text.js';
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
import { remarkNotices } from '../remark-notices.js';
import { createRetry } from '../retries.js';
import { addSpent, followUpOptions, NOTHING_SPENT, runInSession } from '../session-run.js';
import { nothingSentTests, skippedSpecNotices, withheldTestNotices } from '../skipped-specs.js';
import { checkTestName } from '../test-names.js';
import type { Retry, TestOutcome } from '../test-outcome.js';
import { throwWithEnvAdvice } from '../unset-variables.js';
import { vitePath } from '../vite-path.js';
import { checkTest, deselectedCheckTest, inconclusiveTests, unshownVerdictTests } from './check-tests.js';
import { fileOfFinding } from './finding-file.js';
import { coverageNotices, filterNotices, findingNotices, inPluginTerms } from './notices.js';
import type { FileTests, RunJob, RunSummary, RunUpdate } from './protocol.js';
import { closingLines, commandForFile, pathForUser, saveRecord, warningLines } from './red-run.js';
import { type RunScope, runScopeOf } from './run-scope.js';
import { RunUpdates } from './run-updates.js';

export interface SpecRun extends RunSummary {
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
function suitesOf({ allSpecs, unchangedSpecs }: RunScope, file: string, outcomes: CaseOutcomes | TestOutcome): FileTests['specs'] {
  const unchanged = new Map(
    unchangedSpecs.map(({ name, spec }): [string, TestOutcome] => [
      name,
      { state: 'skipped', message: terminalText(spec?.skip ?? 'unchanged since it was last sent') },
    ]),
  );
  return allSpecs
    .filter((listed) => listed.file === file)
    .map(({ spec, name, at, tests }) => ({
      name,
      location: at && { line: at.line, column: at.column },
      isUnchanged: unchanged.has(name) && spec?.skip === undefined,
      tests: tests.map((listedTest) => ({
        ...listedTest,
        tags: spec?.tags,
        outcome:
          unchanged.get(name) ?? (outcomes instanceof CaseOutcomes ? outcomeOf(listedTest.id, spec === undefined, outcomes) : outcomes),
      })),
    }));
}

const CANCELLED: TestOutcome = { state: 'skipped', message: 'the run was cancelled' };

/** A cancelled run says nothing about the cluster. The plugin's reporter keeps it from passing. */
function cancelledRun(scope: RunScope): SpecRun {
  const { selectedSpecs, listedChecks, clusterFile, memory } = scope;
  const checks = listedChecks.map((check) => ({ name: checkTestName(check), outcome: CANCELLED, cases: [] }));
  return {
    notices: [],
    closing: [],
    passed: memory.passedAfter(selectedSpecs),
    testsOf: (file) => ({ findings: [], specs: suitesOf(scope, file, CANCELLED), checks: file === clusterFile ? checks : [] }),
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
export async function runSpecs(job: RunJob, signal: AbortSignal, onUpdate: (update: RunUpdate) => void = noop): Promise<SpecRun> {
  const { options, sessionFolder, withAllure } = job;
  const { allow, proxy, record, failOn, timeoutMs } = options;
  const warnings: string[] = [];
  const onWarning = (text: string): void => void warnings.push(terminalText(`Warning: ${text}`));
  const declared = await subjectOf({ cluster: options.cluster, allow, proxy, onWarning }).catch(throwWithEnvAdvice);
  const clusterAndChecks = await afterRollout(await withShortForms(declared, options.cluster), options.wait, signal);
  const { cluster, checks, rollout } = clusterAndChecks;
  const rolloutNote = rolloutText(rollout);
  if (rolloutNote !== undefined) warnings.push(rolloutNote);
  const scope = runScopeOf(clusterAndChecks, vitePath((await testFilesOf(options.cluster)).declaringFile), job);
  if (signal.aborted) return cancelledRun(scope);
  assertCanRun(clusterAndChecks, scope, job);
  const { selectedSpecs, listedChecks, selectedChecks, narrowed } = scope;
  if (selectedSpecs.length === 0 && !scope.runsClusterFile)
    return {
      notices: [...warnings, ...filterNotices(scope, job)],
      closing: [],
      testsOf: (file) => ({
        findings: [],
        specs: suitesOf(scope, file, NOT_IN_RUN),
        checks: file === scope.clusterFile ? listedChecks.map(deselectedCheckTest) : [],
      }),
      retry: async () => [],
    };

  const noProbeLocation = undefined;
  const allChecks = checks;
  const currentRun = { cluster, checks, allChecks, narrowedTo: narrowedBy(narrowed, noProbeLocation) };
  const baseline = await readBaseline(options.baseline, currentRun, process.cwd());
  const runOptions = { cluster, rollout, ...narrowed, record, failOn, timeoutMs, baseline, signal };
  const events: RunEvent[] = [];
  using updates = new RunUpdates(onUpdate, signal);
  const run = await runInSession(sessionFolder, {
    ...runOptions,
    // A finding counts as a failed test, so it reaches a limit of 1 by itself.
    first: job.bail === 1,
    maxFailedTests: job.bail,
    tally: updates.tally,
    onFinding: updates.progress.finding,
    onWaiting: updates.progress.waiting,
    onEvent(event) {
      events.push(event);
      updates.event(event);
    },
  });
  // Retries share the budget of the first run, so their spending is added up.
  let spent = NOTHING_SPENT;
  let durationMs = 0;
  function addCost({ ended }: RunRecord): void {
    spent = addSpent(spent, ended?.spent);
    durationMs += ended?.durationMs ?? 0;
    onUpdate({ kind: 'cost', text: costText(spent, durationMs) });
  }
  const { ended } = run.view.record;
  if (!signal.aborted || ended?.spent.completions) addCost(run.view.record);
  if (signal.aborted) return cancelledRun(scope);
  updates.complete(run.document.findings);
  const selectedIds = new Set(selectedSpecs.flatMap(({ tests }) => idsOf(tests)));
  const settleOptions = {
    failOn,
    mustRunOneOf: scope.unchangedSpecs.length === 0 && ended?.certain === undefined ? selectedIds : undefined,
    mayTestNothing: true,
  };
  const savedIfRed = () =>
    settleAssessment(run, settleOptions).exitCode === 0 ? undefined : saveRecord(events, cluster.name, job, onWarning);
  const recordPath = run.recordPath === undefined ? savedIfRed() : pathForUser(run.recordPath, job);
  const result = { ...run, document: { ...run.document, record: recordPath ?? null } };
  const commandForSpec = (file: string, line: number): string => commandForFile(job, file, line);
  const outcomes = new CaseOutcomes(result, { ...settleOptions, withAllure, commandForSpec, showsEveryFinding: true });
  const selectedCases = result.view.cells.filter(({ id }) => selectedIds.has(id));
  const runTests = [...findingTests(outcomes), ...inconclusiveTests(outcomes), ...nothingSentTests(outcomes, 'aisbfCheck')];
  runTests.push(...unshownVerdictTests(outcomes, runTests));
  const findingsByFile = groupBy(runTests, (finding) => fileOfFinding(finding, scope, outcomes));
  const checkTests = selectedChecks.map((check) => checkTest(check, outcomes, runTests));

  const retry = createRetry(outcomes, async (cases) => {
    const retryResult = await runInSession(sessionFolder, {
      ...followUpOptions(runOptions, result.view, spent),
      checks: onlyCases(checks, cases),
    });
    addCost(retryResult.view.record);
    return retryResult;
  });
  return {
    notices: [
      ...warnings,
      ...findingNotices(result.document, failOn),
      ...remarkNotices(result).map(inPluginTerms),
      ...(ended?.certain === undefined ? coverageNotices(result, scope, checkTests) : [`The run ended ${ended.interrupted} (--bail).`]),
      ...filterNotices(scope, job),
      ...skippedSpecNotices(selectedCases, result.view, 'aisbfCheck'),
      ...withheldTestNotices(selectedCases, outcomes),
    ],
    causes: runTests.flatMap(({ outcome }) => (outcome.state === 'failed' && outcome.position === undefined ? [outcome.message] : [])),
    passed: scope.memory.passedAfter(selectedSpecs, outcomes, runTests),
    closing: closingLines(outcomes, job),
    warnings: warningLines(outcomes),
    testsOf: (file) => ({
      findings: findingsByFile[file] ?? [],
      specs: suitesOf(scope, file, outcomes),
      checks:
        file === scope.clusterFile
          ? listedChecks.map((check) => checkTests[selectedChecks.indexOf(check)] ?? deselectedCheckTest(check))
          : [],
    }),
    retry,
  };
}
