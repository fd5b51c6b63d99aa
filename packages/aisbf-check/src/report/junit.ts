import type { TestCase, TestSuite } from 'junit-report-builder';
import type { Comparison } from '../changes/against/comparison.js';
import { differenceText } from '../changes/against/differences.js';
import { acceptLine } from '../cluster-file/acceptances.js';
import { casesOfCheck } from '../judge/result-queries.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Finding } from '../model/finding.js';
import type { SourceLocation, Spec } from '../model/spec.js';
import type { TestResult } from '../model/test-result.js';
import type { Assessment } from './assessment.js';
import { differencesFor } from './differences/run-differences.js';
import type { Document } from './document.js';
import { renderFinding } from './finding-text.js';
import { headlineOf } from './headline.js';
import { newJUnit } from './junit-builder.js';
import { oneLine } from './one-line.js';
import { repeatCommand } from './repeat.js';
import type { Reporter } from './reporter.js';
import { reasonOf } from './specs/short-form-mismatch.js';
import { specDataOf, specOf, specOrShortFormOf } from './specs/spec-cases.js';
import { caseFailure, failureText } from './specs/spec-failures.js';
import { specTestName } from './specs/test-name.js';
import { styleOf } from './style.js';
import { terminalText } from './terminal-text.js';
import { Tolerated } from './tolerated.js';
import { hiddenGapOf } from './unproven-title.js';

/**
 * Matches characters that XML 1.0 forbids or discourages (https://www.w3.org/TR/xml/#charsets). They cannot be escaped, and a parser may reject a file
 * that contains one.
 */
const INVALID_XML_CHARACTERS = /[^\t\n\r\u{20}-\u{7e}\u{a0}-\u{d7ff}\u{e000}-\u{fffd}\u{10000}-\u{10ffff}]/gu;

const replaceInvalidCharacters = (text: string): string => text.replace(INVALID_XML_CHARACTERS, '\ufffd');

/**
 * Escapes each `]]>` after the first, so that the text cannot end its CDATA section. The JUnit library escapes only the first `]]>`.
 * The escape closes the section after `]]` and opens a new section before `>`.
 */
function cdataText(text: string): string {
  const afterFirst = text.indexOf(']]>') + 1;
  return text.slice(0, afterFirst) + text.slice(afterFirst).replaceAll(']]>', ']]]]><![CDATA[>');
}

/** The column at which the text of a finding is wrapped. CI systems show it in a narrow box. */
const TEXT_WIDTH = 100;

/** Edits the XML element of a test case when it is built. This sets attributes for which the builder has no method. */
function onBuild(testCase: TestCase, change: (element: ReturnType<TestCase['build']>) => void): void {
  const build = testCase.build.bind(testCase);
  testCase.build = (parent) => {
    const element = build(parent);
    change(element);
    return element;
  };
}

function skipWithReason(testCase: TestCase, reason: string): void {
  testCase.skipped();
  onBuild(testCase, ({ children }) => {
    for (const child of children) {
      if ('name' in child && child.name === 'skipped' && 'att' in child && typeof child.att === 'function')
        child.att('message', reason).txt(reason);
    }
  });
}

/** The element always gets a text, because GitLab otherwise prints the raw attributes (see its lib/gitlab/ci/parsers/test/junit.rb). */
function fillResult(testCase: TestCase, { status, reason, code, flaky }: TestResult, text: string, excuse: string | undefined): void {
  if (flaky === true) testCase.property('flaky', 'true');
  if (excuse !== undefined) skipWithReason(testCase, `${excuse}: ${reason}`);
  else if (status === 'fail') testCase.failure(reason, code).stacktrace(cdataText(text));
  else if (status === 'unknown') testCase.error(reason, code, cdataText(text));
  else if (status !== 'pass') skipWithReason(testCase, reason);
}

function setPosition(testCase: TestCase, file: string, { line }: SourceLocation): void {
  testCase.file(file);
  onBuild(testCase, (element) => element.att('line', line));
}

function fillCheckTest(testCase: TestCase, judged: JudgedCase, view: RunView, excuse: string | undefined): void {
  const { result } = judged;
  // The first evidence is the request that decided the result.
  const [decisiveKey] = result.evidence;
  const decisive = decisiveKey === undefined ? undefined : view.responses.get(decisiveKey);
  testCase.className(judged.test.check).name(judged.id);
  testCase.time((decisive?.durationMs ?? 0) / 1000);
  const failure = caseFailure(judged, view);
  const reason = reasonOf(judged, view);
  fillResult(testCase, { ...result, reason }, failure === undefined ? reason : failureText({ ...failure, command: undefined }), excuse);
  const sourceItem = specOrShortFormOf(judged, view);
  if (sourceItem !== undefined) setPosition(testCase, sourceItem.file, failure?.at ?? sourceItem.at);
  const command = result.status === 'pass' ? undefined : repeatCommand(judged, view);
  if (command !== undefined) testCase.standardOutput(cdataText(`Repeat it with:\n${command}`));
}

function fillSpecTest(testCase: TestCase, judged: JudgedCase, spec: Spec, view: RunView, excuse: string | undefined): void {
  const { id, test, result } = judged;
  const failure = caseFailure(judged, view);
  testCase.className(spec.file).name(specTestName(test));
  if (!spec.isCommand) setPosition(testCase, failure?.file ?? spec.file, failure?.at ?? spec.at);
  testCase.time((specDataOf(result).latencyMs ?? 0) / 1000);
  // Passed tests get no properties, because thousands of properties make building the file slow. Their names have the same information.
  const properties = result.status === 'pass' ? {} : { id, node: test.node, entry: test.entry, identity: test.identity };
  for (const [name, value] of Object.entries<string | undefined>(properties)) if (value !== undefined) testCase.property(name, value);
  fillResult(testCase, result, failure === undefined ? result.reason : failureText(failure), excuse);
}

function fillFinding(testCase: TestCase, finding: Finding, document: Document, excuse: string | undefined): void {
  const { id, title } = finding;
  testCase.className(id).name(title);
  if (excuse !== undefined) {
    skipWithReason(testCase, excuse);
    return;
  }
  const plainStyle = styleOf(/* color */ false);
  const text = terminalText(
    renderFinding(finding, {
      style: plainStyle,
      width: TEXT_WIDTH,
      record: document.record,
      labConfig: document.labConfig,
      labFaults: document.labFaults,
      differences: differencesFor(document, finding),
    }),
  );
  testCase.failure(title, id).stacktrace(cdataText(text));
}

function fillComparison(suite: TestSuite, comparison: Comparison): void {
  const add = (topic: string, name: string): TestCase => suite.testCase().className(`comparison.${topic}`).name(oneLine(name));
  for (const difference of comparison.differences) {
    const { topic, text, status, reason } = difference;
    const testCase = add(topic, text);
    if (status === 'unaccepted')
      testCase
        .failure(text, 'configuration-differs')
        .stacktrace(cdataText(`Its entry for acceptedDifferences:\n${acceptLine(difference)}`));
    else skipWithReason(testCase, `${status}: ${reason}`);
  }
  const notSeen = `Not seen by the comparison: ${comparison.notSeen?.join(', ') ?? 'unknown'}`;
  for (const topic of comparison.equal) add(topic, `${topic}: equal`).standardOutput(notSeen);
  for (const { topic, reason, effect } of comparison.notCompared) {
    const testCase = add(topic, `${topic}: ${reason}`);
    if (effect === 'inconclusive') testCase.error(reason, 'not-compared', cdataText(reason));
    else skipWithReason(testCase, `not compared: ${reason}`);
  }
  for (const accepted of comparison.unusedAcceptances)
    skipWithReason(add(accepted.topic, differenceText(accepted, comparison)), 'this accepted difference no longer occurs');
}

/** The skipped tests of a required check would leave the file green, although the run is inconclusive. */
function fillInconclusive(suite: TestSuite, document: Document): void {
  const headline = headlineOf(document);
  if (headline?.word !== 'INCONCLUSIVE' && headline?.word !== 'INCOMPLETE') return;
  suite
    .testCase()
    .className('inconclusive')
    .name('every required check has a result')
    .error(headline.text, 'inconclusive', cdataText(headline.text));
}

/**
 * Renders the run as JUnit XML. The first suite, `findings`, has a failed test case for each finding, so that root causes come first. Each check
 * follows as a suite whose test cases are named by their ids. An inconclusive test case becomes an error. A check that is not applicable becomes an
 * empty suite with the reason as a property. What does not fail the run is skipped, so the file is green exactly if the exit code is 0.
 */
export function renderJUnit({ view, document, causes }: Assessment): string {
  const tolerated = new Tolerated({ document, causes });
  const report = newJUnit().name(`aisbf-check ${document.cluster}`);
  const findingsSuite = report.testSuite().name('findings');
  findingsSuite.property('verdict', document.verdict).property('exitCode', String(document.exitCode));
  for (const finding of document.findings) fillFinding(findingsSuite.testCase(), finding, document, tolerated.finding(finding));
  fillInconclusive(findingsSuite, document);
  if (document.comparison !== undefined) fillComparison(report.testSuite().name('comparison'), document.comparison);
  for (const { id, verdict, reason } of document.checks) {
    const suite = report.testSuite().name(id).timestamp(view.record.started.at);
    suite.property('verdict', verdict);
    if (reason !== null) suite.property('reason', reason);
    for (const judged of casesOfCheck(view, id)) {
      if (judged.result.status === 'not-applicable') continue;
      const spec = specOf(judged, view);
      if (spec === undefined) fillCheckTest(suite.testCase(), judged, view, tolerated.testCase(judged));
      else fillSpecTest(suite.testCase(), judged, spec, view, tolerated.testCase(judged));
    }
    const check = view.checks?.find((loaded) => loaded.id === id);
    const gap = check && hiddenGapOf(view, check);
    if (check !== undefined && gap !== undefined) skipWithReason(suite.testCase().className(id).name(check.title), gap);
  }
  return replaceInvalidCharacters(report.build());
}

export const junitReporter = {
  id: 'junit',
  title: 'JUnit report',
  writesTo: { file: 'reports/junit.xml' },
  signature: /<testsuites name="aisbf-check [^>]*>\s*<testsuite name="findings"/,
  render: renderJUnit,
} satisfies Reporter;
