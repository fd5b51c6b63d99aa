import { groupBy } from 'es-toolkit';
import { idsOf, narrowedBy } from '../../../cli/cluster-run/select.js';
import { readBaseline } from '../../../cli/inputs/baseline.js';
import { shortageOf } from '../../../cluster-file/dns-names.js';
import type { CaseId } from '../../../model/case-id.js';
import { durationMs } from '../../../model/duration.js';
import { SPECS_CHECK } from '../../../model/spec.js';
import { stageCoverage } from '../../../report/coverage.js';
import type { Document } from '../../../report/document.js';
import { findingHeadline } from '../../../report/finding-text.js';
import { declaredTestsText } from '../../../report/headline.js';
import { rolloutText } from '../../../report/rollout-text.js';
import { styleOf } from '../../../report/style.js';
import { terminalText } from '../../../report/terminal-text.js';
import { testFilesOf } from '../../../specs/file/spec-entries.js';
import { onlyCases } from '../../only-cases.js';
import { type Subject, subjectOf } from '../../run-checks.js';
import { type Waited, waitForNodes } from '../../wait-for-nodes.js';
import { CaseOutcomes, NOT_IN_RUN } from '../case-outcomes.js';
import { findingTests } from '../finding-tests.js';
import { createRetry } from '../retries.js';
import { addSpent, followUpOptions, NOTHING_SPENT, runInSession } from '../session-run.js';
import { nothingSentTests, skippedSpecNotices } from '../skipped-specs.js';
import type { FindingTest, Retry, TestOutcome } from '../test-outcome.js';
import type { FileTests, RunJob } from './protocol.js';
import { runScopeOf } from './run-scope.js';
import { type ListedSpec, listSpecs } from './selected-tests.js';

export interface SpecRun {
  readonly notices: readonly string[];
  readonly testsOf: (file: string) => FileTests;
  readonly retry: Retry;
}

/** Returns a failing test for each required check without a result. Such a check has no tests or only skipped tests, so it would go unnoticed. */
const inconclusiveTests = ({ inconclusive = [] }: Document): readonly FindingTest[] =>
  inconclusive
    .filter(({ check, testCases }) => check !== SPECS_CHECK || testCases === 0)
    .map(({ check, reason, hint }) => ({
      name: `the check ${check} has a result`,
      outcome: { state: 'broken', message: terminalText(`no result: ${reason}\n${hint}`) },
      cases: [],
    }));

/**
 * Picks the file that shows a finding. Normally that is the first selected file. Watch mode prefers a file with an affected test, so that
 * fixing the file clears the finding.
 */
function fileFor({ cases }: FindingTest, selected: readonly ListedSpec[], { isWatching }: RunJob): string {
  const affectedCases = new Set(isWatching ? cases : []);
  const affectedSpec = selected.find(({ tests }) => tests.some(({ id }) => affectedCases.has(id)));
  const owner = affectedSpec ?? selected[0];
  return owner?.file ?? '';
}

function outcomeOf(id: CaseId, isShortForm: boolean, outcomes: CaseOutcomes | undefined): TestOutcome {
  if (outcomes === undefined) return NOT_IN_RUN;
  // A short form may have no result. In a large cluster, the run calls a route with only some identities on each node.
  if (isShortForm && outcomes.resultOf(id) === undefined) return { state: 'skipped', message: "the run's plan excludes it" };
  return outcomes.outcomeOf(id);
}

function suitesOf(specs: readonly ListedSpec[], file: string, outcomes?: CaseOutcomes): FileTests['specs'] {
  return specs
    .filter((listed) => listed.file === file)
    .map(({ spec, name, at, tests }) => ({
      name,
      location: at && { line: at.line, column: at.column },
      tests: tests.map((listedTest) => ({
        ...listedTest,
        tags: spec?.tags,
        outcome: outcomeOf(listedTest.id, spec === undefined, outcomes),
      })),
    }));
}

async function afterRollout(subject: Subject, wait: string | undefined, signal: AbortSignal): Promise<Subject & Waited> {
  if (wait === undefined) return subject;
  // Vitest shows notices only after the run, so these lines go to its stderr.
  const say = (line: string): void => void process.stderr.write(`${line}\n`);
  return { ...subject, ...(await waitForNodes(subject.cluster, { waitMs: durationMs(wait), signal, say })) };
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
  const declared = await subjectOf({ cluster: options.cluster, allow, proxy, onWarning });
  const clusterAndChecks = await afterRollout(declared, options.wait, signal);
  const { cluster, checks, rollout } = clusterAndChecks;
  const rolloutNote = rolloutText(rollout);
  if (rolloutNote !== undefined) warnings.push(rolloutNote);
  const allSpecs = listSpecs(clusterAndChecks, (await testFilesOf(options.cluster)).declaringFile);
  // In watch mode a new file gets a run of its own.
  const unknown = job.isWatching ? undefined : allSpecs.find(({ file }) => job.knownFiles?.has(file) === false);
  if (unknown !== undefined)
    throw new Error(
      `Failed to run the tests of ${unknown.file}: they were declared after Vitest had listed its files. Please write them before Vitest starts.`,
    );
  const [shortage] = cluster.dns?.flatMap((name) => shortageOf(name) ?? []) ?? [];
  if (cluster.nodes.length === 0)
    throw new Error(`Failed to find a node: ${shortage}. Please look up the name on this machine, or set wait: '5m' during a rollout.`);
  if (allSpecs.length === 0)
    throw new Error(`Failed to find a spec: ${options.cluster} names none. Please add the line "specs: [specs/]", and a spec file there.`);
  const { selected, narrowed, notices } = runScopeOf(clusterAndChecks, allSpecs, job);
  if (selected.length === 0)
    return {
      notices: [...warnings, ...notices],
      testsOf: (file) => ({ findings: [], specs: suitesOf(allSpecs, file) }),
      retry: async () => [],
    };

  const noProbeLocation = undefined;
  const allChecks = checks;
  const currentRun = { cluster, checks, allChecks, narrowedTo: narrowedBy(narrowed, noProbeLocation) };
  const baseline = await readBaseline(options.baseline, currentRun, { cwd: process.cwd() });
  const runOptions = { cluster, rollout, ...narrowed, record, failOn, timeoutMs, baseline, signal };
  const result = await runInSession(sessionFolder, runOptions);
  const selectedIds = new Set(selected.flatMap(({ tests }) => idsOf(tests)));
  const outcomes = new CaseOutcomes(result, { failOn, mustRunOneOf: selectedIds, withAllure, hasSpecFilesAsTests: true });
  const selectedCases = result.view.cells.filter(({ id }) => selectedIds.has(id));
  const runTests = [...findingTests(outcomes), ...inconclusiveTests(result.document), ...nothingSentTests(outcomes, 'aisbfCheck')];
  const findingsByFile = groupBy(runTests, (finding) => fileFor(finding, selected, job));
  const useColor = false;
  const unlimitedWidth = Number.POSITIVE_INFINITY;
  const headlines = result.document.findings.map((finding) => {
    // Vitest's default reporter does not print why a test was skipped.
    const reasons = finding.id === 'spec-unclear' && finding.waived === null ? finding.evidence.facts : [];
    return terminalText([findingHeadline(finding, styleOf(useColor), unlimitedWidth), ...reasons].join('\n  '));
  });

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
  // Vitest counts a waived test as skipped.
  const counts = result.document.tests?.declared.waived ? declaredTestsText(result.document) : [];
  const leftOut = stageCoverage(result.view).map(({ area, declare }) => `Not tested: ${area} (${declare}).`);
  return {
    notices: [
      ...warnings,
      ...headlines,
      ...counts,
      ...leftOut,
      ...notices,
      ...skippedSpecNotices(selectedCases, result.view, 'aisbfCheck'),
    ],
    testsOf: (file) => ({ findings: findingsByFile[file] ?? [], specs: suitesOf(allSpecs, file, outcomes) }),
    retry,
  };
}
