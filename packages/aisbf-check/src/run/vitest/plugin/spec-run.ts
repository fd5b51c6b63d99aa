import { groupBy, sumBy } from 'es-toolkit';
import { idsOf, narrowedBy, type Selected } from '../../../cli/cluster-run/select.js';
import { readBaseline } from '../../../cli/inputs/baseline.js';
import type { CaseId } from '../../../model/case-id.js';
import { SPECS_CHECK } from '../../../model/spec.js';
import type { Document } from '../../../report/document.js';
import { findingHeadline } from '../../../report/finding-text.js';
import { styleOf } from '../../../report/style.js';
import { terminalText } from '../../../report/terminal-text.js';
import { onlyCases } from '../../only-cases.js';
import { type Subject, subjectOf } from '../../run-checks.js';
import { CaseOutcomes, NOT_IN_RUN } from '../case-outcomes.js';
import { findingTests } from '../finding-tests.js';
import { createRetry } from '../retries.js';
import { addSpent, followUpOptions, NOTHING_SPENT, runInSession } from '../session-run.js';
import { findByIdOrThrow } from '../suite-plan.js';
import type { FindingTest, Retry, TestOutcome } from '../test-outcome.js';
import type { FileTests, RunJob } from './protocol.js';
import { type ListedSpec, listSpecs, selectTests } from './selected-tests.js';

/** The results of one run of Vitest, which all spec files share. */
export interface SpecRun {
  /** The lines to print before the first test. */
  readonly notices: readonly string[];
  readonly testsOf: (file: string) => FileTests;
  readonly retry: Retry;
}

const countTests = (specs: readonly ListedSpec[]): number => sumBy(specs, ({ tests }) => tests.length);

/** Narrows the run to the selected tests. The extra checks of the plugin's options are included only if all specs are selected. */
function narrow({ checks }: Subject, all: readonly ListedSpec[], selected: readonly ListedSpec[], { options }: RunJob): Selected {
  const extraChecks = options.checks === 'all' ? checks : (options.checks ?? []).map((id) => findByIdOrThrow('check', id, checks));
  const isFullRun = countTests(selected) === countTests(all);
  const cases = new Set(selected.flatMap(({ tests }) => idsOf(tests)));
  const included = checks.flatMap((check) =>
    isFullRun && (check.id === SPECS_CHECK || extraChecks.includes(check)) ? check : onlyCases([check], cases),
  );
  const names = selected.flatMap(({ spec }) => spec?.name ?? []);
  return {
    checks: included,
    skipped: idsOf(checks).filter((id) => !idsOf(included).includes(id)),
    specs: !isFullRun && names.length === selected.length ? names : undefined,
  };
}

/** Adds a failing test for each required check without a result. Such a check has no tests or only skipped ones, so it would go unnoticed. */
const inconclusiveTests = ({ inconclusive = [] }: Document): readonly FindingTest[] =>
  inconclusive
    .filter(({ check }) => check !== SPECS_CHECK)
    .map(({ check, reason, hint }) => ({
      name: `the check ${check} has a result`,
      outcome: { state: 'broken', message: terminalText(`no result: ${reason}\n${hint}`) },
      cases: [],
    }));

/** Picks the file that shows a finding, which is normally the first. In watch mode it is a file that the finding affects, so that fixing that file clears it. */
function fileFor({ cases }: FindingTest, selected: readonly ListedSpec[], { isWatching }: RunJob): string {
  const explained = new Set(isWatching ? cases : []);
  return (selected.find(({ tests }) => tests.some(({ id }) => explained.has(id))) ?? selected[0])?.file ?? '';
}

function outcomeOf(id: CaseId, isShortForm: boolean, outcomes: CaseOutcomes | undefined): TestOutcome {
  if (outcomes === undefined) return NOT_IN_RUN;
  // In a large cluster, the plan lets only some identities call a route on each node.
  if (isShortForm && outcomes.resultOf(id) === undefined) return { state: 'skipped', message: 'the plan of the run excludes it' };
  return outcomes.outcomeOf(id);
}

function suitesOf(specs: readonly ListedSpec[], file: string, outcomes?: CaseOutcomes): FileTests['specs'] {
  return specs
    .filter((listed) => listed.file === file)
    .map(({ spec, name, at, tests }) => ({
      name,
      location: at && { line: at.line, column: at.column },
      tests: tests.map((listedTest) => ({ ...listedTest, outcome: outcomeOf(listedTest.id, spec === undefined, outcomes) })),
    }));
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
  const subject = await subjectOf({ cluster: options.cluster, allow, proxy, onWarning });
  const { cluster, checks } = subject;
  const all = listSpecs(subject, job.options.cluster);
  if (all.length === 0)
    throw new Error(`Failed to find a spec: ${options.cluster} names none. Please add the line "specs: [specs/]", and a spec file there.`);
  const selected = selectTests(all, job.files);
  const narrowed = narrow(subject, all, selected, job);
  if (selected.length === 0)
    return { notices: warnings, testsOf: (file) => ({ findings: [], specs: suitesOf(all, file) }), retry: async () => [] };

  const compared = { cluster, checks, known: checks, narrowedTo: narrowedBy(narrowed, undefined) };
  const baseline = await readBaseline(options.baseline, compared, { cwd: process.cwd() });
  const runOptions = { cluster, ...narrowed, record, failOn, timeoutMs, baseline, signal };
  const result = await runInSession(sessionFolder, runOptions);
  const outcomes = new CaseOutcomes(result, { failOn, withAllure, excusesChecks: true });
  const findings = groupBy([...findingTests(result, failOn), ...inconclusiveTests(result.document)], (finding) =>
    fileFor(finding, selected, job),
  );
  const headlines = result.document.findings.map((finding) => terminalText(findingHeadline(finding, styleOf(false), Infinity)));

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
    notices: [...warnings, ...headlines],
    testsOf: (file) => ({ findings: findings[file] ?? [], specs: suitesOf(all, file, outcomes) }),
    retry,
  };
}
