import { groupBy } from 'es-toolkit';
import type { CaseId } from '../../model/case-id.js';
import { terminalText } from '../../report/terminal-text.js';
import { idsOf } from '../../run/selected.js';
import { CaseOutcomes, NOT_IN_RUN } from '../case-outcomes.js';
import { findingTests } from '../finding-tests.js';
import { remarkNotices } from '../remark-notices.js';
import { nothingSentTests, skippedSpecNotices, withheldTestNotices } from '../skipped-specs.js';
import { checkTestName } from '../test-names.js';
import type { Retry, TestOutcome } from '../test-outcome.js';
import { checkTest, deselectedCheckTest, inconclusiveTests, unshownVerdictTests } from './check-tests.js';
import { fileOfFinding } from './finding-file.js';
import { coverageNotices, filterNotices, findingNotices, inPluginTerms } from './notices.js';
import type { FileTests, RunJob, RunSummary } from './protocol.js';
import { closingLines, warningLines } from './red-run.js';
import type { RunScope } from './run-scope.js';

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
export function cancelledRun(scope: RunScope): SpecRun {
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

/** Vitest's filters have left nothing to send. */
export const emptyRun = (scope: RunScope, job: RunJob, warnings: readonly string[]): SpecRun => ({
  notices: [...warnings, ...filterNotices(scope, job)],
  closing: [],
  testsOf: (file) => ({
    findings: [],
    specs: suitesOf(scope, file, NOT_IN_RUN),
    checks: file === scope.clusterFile ? scope.listedChecks.map(deselectedCheckTest) : [],
  }),
  retry: async () => [],
});

export const selectedIdsOf = ({ selectedSpecs }: RunScope): ReadonlySet<CaseId> =>
  new Set(selectedSpecs.flatMap(({ tests }) => idsOf(tests)));

/** Turns the outcomes of a run into the tests and notices that Vitest shows. */
export function finishedRun(scope: RunScope, job: RunJob, warnings: readonly string[], outcomes: CaseOutcomes): Omit<SpecRun, 'retry'> {
  const { selectedSpecs, listedChecks, selectedChecks } = scope;
  const result = outcomes.assessment;
  const { ended } = result.view.record;
  const selectedIds = selectedIdsOf(scope);
  const selectedCases = result.view.cases.filter(({ id }) => selectedIds.has(id));
  const runTests = [...findingTests(outcomes), ...inconclusiveTests(outcomes), ...nothingSentTests(outcomes)];
  runTests.push(...unshownVerdictTests(outcomes, runTests));
  const findingsByFile = groupBy(runTests, (finding) => fileOfFinding(finding, scope, outcomes));
  const checkTests = selectedChecks.map((check) => checkTest(check, outcomes, runTests));
  return {
    notices: [
      ...warnings,
      ...findingNotices(result.document, job.options.failOn),
      ...remarkNotices(result).map(inPluginTerms),
      ...(ended?.certain === undefined ? coverageNotices(result, scope, checkTests) : [`The run ended ${ended.interrupted} (--bail).`]),
      ...filterNotices(scope, job),
      ...skippedSpecNotices(selectedCases, outcomes),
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
  };
}
