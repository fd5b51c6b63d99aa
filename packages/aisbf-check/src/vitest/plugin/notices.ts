// Vitest's default reporter lists no passed or skipped test, so the plugin prints these lines before the results.

import { countBy } from 'es-toolkit';
import { displayPath } from '../../model/paths.js';
import { plural } from '../../model/plural.js';
import type { Severity } from '../../model/test-case.js';
import type { Assessment } from '../../report/assessment.js';
import { stageCoverage } from '../../report/coverage.js';
import type { Document } from '../../report/document.js';
import { findingHeadline } from '../../report/finding-text.js';
import { declaredTestsText } from '../../report/headline.js';
import { notTestedSentences } from '../../report/not-tested.js';
import { styleOf } from '../../report/style.js';
import { terminalText } from '../../report/terminal-text.js';
import { failsRun } from '../../verdict/exit-code.js';
import type { FindingTest } from '../test-outcome.js';
import type { FileSelection, RunJob } from './protocol.js';
import { commandForFile } from './red-run.js';
import type { RunScope } from './run-scope.js';
import { selectTests } from './selected-tests.js';

const USE_COLOR = false;

/** Reports name the options of the command line, which Vitest would reject. */
export const inPluginTerms = (text: string): string =>
  text
    .replace(/--allow (\w+(?:,\w+)*)/g, (_, permissions: string) => `'${permissions.replaceAll(',', "' and '")}' in the option allow`)
    .replaceAll('--quick', 'the option quick')
    .replaceAll('--timeout', 'the option timeoutMs');

/** Names the findings that fail no test. The others come at the end of the output. */
export function findingNotices(document: Document, failOn: Severity | undefined): readonly string[] {
  const headlines = document.findings
    .filter((finding) => !failsRun(finding, failOn))
    .map((finding) => {
      const reasons = finding.id === 'spec-unclear' && finding.waived === null ? finding.evidence.facts : [];
      return terminalText([findingHeadline(finding, styleOf(USE_COLOR), Number.POSITIVE_INFINITY), ...reasons].join('\n  '));
    });
  // Vitest counts a waived test as skipped.
  return [...headlines, ...(document.tests?.declared.waived ? declaredTestsText(document) : [])];
}

/** Says how many checks passed, and what they could not test. */
export function coverageNotices({ document, view }: Assessment, scope: RunScope, checkTests: readonly FindingTest[]): readonly string[] {
  const { wantsAllChecks, listedChecks, selectedChecks, runsClusterFile } = scope;
  const count = (state: string): number => checkTests.filter(({ outcome }) => outcome.state === state).length;
  const counts = `Checks: ${count('passed')} passed, ${count('failed') + count('broken')} failed, ${count('skipped')} skipped.`;
  // The report's advice on settings holds only if every check ran.
  const gaps = wantsAllChecks && selectedChecks.length === listedChecks.length ? document.coverage.notCovered : stageCoverage(view);
  const notTested = notTestedSentences({ ...document, coverage: { ...document.coverage, notCovered: gaps } });
  const unwanted = listedChecks.length === 0 ? 'whether the nodes share their state' : 'the other checks';
  return [
    ...(selectedChecks.length > 0 ? [counts] : []),
    ...notTested.map((sentence) => terminalText(inPluginTerms(sentence))),
    ...(runsClusterFile && !wantsAllChecks ? [`Not tested: ${unwanted} (set the option checks to 'all').`] : []),
  ];
}

function unmatchedFilterNotices({ allSpecs, selectedChecks }: RunScope, selection: FileSelection): readonly string[] {
  const { files, filesOfOtherShards = [], deselectedTags = [] } = selection;
  const hasNameFilter = files.some(({ namePattern }) => namePattern !== undefined);
  const selectsAny = selectedChecks.length + selectTests(allSpecs, [...files, ...filesOfOtherShards], deselectedTags).length > 0;
  if (selectsAny || (!hasNameFilter && deselectedTags.length === 0)) return [];
  return [`${plural(allSpecs.length, 'spec')} skipped: ${hasNameFilter ? '-t' : '--tags-filter'} matches no spec.`];
}

/** Counts the tests of the cluster file that are left out, because a user who filters spec files may not think of them. */
function leftOutNotices(scope: RunScope, job: RunJob): readonly string[] {
  const { filesOfOtherShards = [] } = job;
  const { clusterFile, allSpecs, selectedSpecs, listedChecks, selectedChecks } = scope;
  const selectedNames = new Set([...selectedSpecs, ...scope.unchangedSpecs].map(({ name }) => name));
  const specs = allSpecs.filter(({ file, name }) => file === clusterFile && !selectedNames.has(name));
  const counts = Object.entries(countBy(specs, ({ kind }) => kind)).map(([kind, count]) => plural(count, kind));
  const checkCount = listedChecks.length - selectedChecks.length;
  const leftOut = [
    ...(specs.length > 1 ? counts : specs.map(({ name }) => `"${name}"`)),
    ...(checkCount > 0 ? [plural(checkCount, 'check')] : []),
  ];
  if (leftOut.length === 0) return [];
  const list = leftOut.join(' and ');
  if (filesOfOtherShards.some(({ file }) => file === clusterFile)) return [`Another shard runs ${list}.`];
  const pronoun = specs.length + checkCount === 1 ? 'it' : 'them';
  const command = commandForFile(job, displayPath(clusterFile, process.cwd()));
  return [`The filter excludes ${list} in the cluster file. To run ${pronoun}: ${command}`];
}

function unchangedNotices({ unchangedSpecs }: RunScope): readonly string[] {
  const { length } = unchangedSpecs.filter(({ spec }) => spec?.skip === undefined);
  return length === 0 ? [] : [`${plural(length, 'spec')} skipped as unchanged. To send all specs, press a.`];
}

/** `vitest list` selects no file, and gets no notice. */
export const filterNotices = (scope: RunScope, job: RunJob): readonly string[] =>
  job.files.length === 0 ? [] : [...unmatchedFilterNotices(scope, job), ...leftOutNotices(scope, job), ...unchangedNotices(scope)];
