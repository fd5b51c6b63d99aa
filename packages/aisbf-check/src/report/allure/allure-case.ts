import type { Difference } from '../../differences/difference.js';
import type { Check } from '../../engine/check.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import { configOf, faultsOf } from '../../model/lab-origin.js';
import type { Spec } from '../../model/spec.js';
import type { Severity } from '../../model/test-case.js';
import type { ResultStatus } from '../../model/test-result.js';
import { differenceList } from '../differences/difference-markdown.js';
import { differencesFor } from '../differences/run-differences.js';
import { renderFinding } from '../finding-text.js';
import { markdownText } from '../markdown-text.js';
import { oneLine } from '../one-line.js';
import { repeatCommand } from '../repeat.js';
import { conversationOf, hasSeveralTurns } from '../specs/conversation.js';
import { reasonOf } from '../specs/short-form-mismatch.js';
import { specDataOf, specOf } from '../specs/spec-cases.js';
import { caseFailure, failureText } from '../specs/spec-failures.js';
import { specTestName, testName } from '../specs/test-name.js';
import { styleOf } from '../style.js';
import { terminalText } from '../terminal-text.js';
import { hiddenGapOf, whyTitleIsUnproven } from '../unproven-title.js';
import { type AllureAttachment, type AllureStep, requestSteps, responseAttachments } from './responses.js';

export interface AllureLabel {
  readonly name: string;
  readonly value: string;
}

export interface AllureCase {
  readonly name: string;
  readonly status: 'passed' | 'failed' | 'broken' | 'skipped';
  /** The reason for the status, in one sentence. It is absent if the test case passed. */
  readonly message?: string;
  readonly trace?: string;
  readonly flaky: boolean;
  /** The id of the test case. */
  readonly historyId: string;
  /** The id prefixed with the cluster's name, so that one report can show two clusters. */
  readonly testCaseId: string;
  readonly titlePath: readonly string[];
  readonly description: string;
  readonly labels: readonly AllureLabel[];
  /** Parameters are for display only. Allure must match a test with its history by `historyId` alone. */
  readonly parameters: readonly AllureLabel[];
  readonly steps: readonly AllureStep[];
  /** When the request that decided the result started and ended, in milliseconds since the epoch. */
  readonly start: number;
  readonly stop: number;
}

export interface AllureInput {
  readonly view: RunView;
  readonly checks: readonly Check[];
  readonly causes: ReadonlyMap<string, readonly Finding[]>;
  /** The path of the run record, as given on the command line. */
  readonly record?: string | null;
  readonly differences?: readonly Difference[] | undefined;
}

const ALLURE_STATUS: Readonly<Record<Exclude<ResultStatus, 'not-applicable'>, AllureCase['status']>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'broken',
  'not-evaluated': 'skipped',
};

const ALLURE_SEVERITY: Readonly<Record<Severity, string>> = { critical: 'critical', error: 'normal', warning: 'minor' };

const nonEmptyLabels = (pairs: readonly (readonly [string, string | undefined])[]): readonly AllureLabel[] =>
  pairs.map(([name, value = '']) => ({ name, value })).filter(({ value }) => value !== '');

function targetNameOf({ test }: JudgedCase): string {
  if (test.entry === 'balancer') return 'balancer';
  return test.node ?? 'cluster';
}

function parametersOf({ test, factors }: JudgedCase): readonly AllureLabel[] {
  return nonEmptyLabels([
    ['node', test.node ?? factors.node],
    ['identity', test.identity ?? factors.identity],
    ['route', test.route ?? factors.route],
    ['provider', factors.provider ?? factors.candidates?.join(', ')],
    ['entry', test.entry ?? factors.entry],
    ['environment', factors.environment],
    ['part', test.part],
  ]);
}

function labelsOf(judged: JudgedCase, check: Check | undefined, causes: readonly Finding[], cluster: string): readonly AllureLabel[] {
  const target = targetNameOf(judged);
  return nonEmptyLabels([
    ['id', judged.id],
    ['parentSuite', cluster],
    ['suite', judged.test.check],
    ['subSuite', target],
    ['layer', check?.layer],
    ['severity', check === undefined ? undefined : ALLURE_SEVERITY[check.severity]],
    ...causes.map(({ id }) => ['finding', id] as const),
    // Allure's timeline groups its rows by host and thread.
    ['host', target],
    ['thread', judged.test.check],
    ['framework', 'aisbf-check'],
  ]);
}

/** A test case without a request gets the start of the run. */
function timeSpanOf({ result }: JudgedCase, { responses, record }: RunView): { readonly start: number; readonly stop: number } {
  const decisive = result.evidence.map((key) => responses.get(key)).find((observation) => observation !== undefined);
  const start = Date.parse(decisive?.at ?? record.started.at);
  return { start, stop: start + Math.round(decisive?.durationMs ?? 0) };
}

/** A test whose request has no result also gets the differences of the headline. */
function differencesOf({ result }: JudgedCase, causes: readonly Finding[], differences: readonly Difference[]): readonly Difference[] {
  if (result.status === 'pass') return [];
  const headline = result.status === 'fail' || result.evidence.length === 0 ? [] : differencesFor({ differences });
  return [...headline, ...causes.flatMap((finding) => differencesFor({ differences }, finding))];
}

function descriptionOf(check: Check | undefined, causes: readonly Finding[], differences: readonly Difference[]): string {
  const lines = causes.map(
    ({ title, firstCheck, id, waived }) =>
      `**${waived === null ? 'Cause' : 'Waived'}:** ${markdownText(title)} (\`${id}\`)\n\n**First check:** ${markdownText(firstCheck)}`,
  );
  return [
    ...lines,
    ...differences.map(differenceList),
    ...(check === undefined ? [] : [`Part of the check \`${check.id}\`: "${check.title}".`]),
  ].join('\n\n');
}

function turnSteps(judged: JudgedCase, view: RunView): readonly AllureStep[] {
  if (!hasSeveralTurns(judged, view)) return [];
  return (conversationOf(judged, view)?.turns ?? []).map(({ lines, status }, index) => ({
    name: `turn ${index + 1}: ${lines.map(([speaker, text]) => `[${speaker}] ${oneLine(text)}`).join(' ')}`,
    status: status === 'not-applicable' ? 'skipped' : ALLURE_STATUS[status],
  }));
}

function asSpecTest(baseResult: AllureCase, judged: JudgedCase, spec: Spec, view: RunView): AllureCase {
  const failure = caseFailure(judged, view);
  const specLabels = { suite: spec.file, subSuite: spec.name, severity: ALLURE_SEVERITY[spec.severity] };
  const { latencyMs } = specDataOf(judged.result);
  return {
    ...baseResult,
    name: specTestName(judged.test),
    titlePath: [view.record.started.cluster.name, spec.file, spec.name],
    labels: [
      ...baseResult.labels.filter(({ name }) => !(name in specLabels)),
      ...nonEmptyLabels([...Object.entries(specLabels), ...spec.tags.map((tag) => ['tag', tag] as const)]),
    ],
    parameters: [
      ...baseResult.parameters.filter(({ name }) => name !== 'part'),
      { name: 'file', value: failure?.file ?? spec.file },
      { name: 'line', value: String((failure?.at ?? spec.at).line) },
    ],
    steps: [...turnSteps(judged, view), ...baseResult.steps],
    stop: latencyMs === undefined ? baseResult.stop : baseResult.start + Math.round(latencyMs),
  };
}

/** A test case that passed carries the title of its check only if the run could test all of that title. Otherwise it says what it saw. */
function headingOf({ result }: JudgedCase, check: Check | undefined, view: RunView): string | undefined {
  const claimsTooMuch = check !== undefined && result.status === 'pass' && whyTitleIsUnproven(view, check) !== undefined;
  return claimsTooMuch ? `${check.id}: ${result.reason}` : check?.title;
}

/** Returns a skipped test for a check whose title is not proven, although none of its test cases shows that. */
export function allureGap(check: Check, view: RunView): AllureCase | undefined {
  const message = hiddenGapOf(view, check);
  if (message === undefined) return undefined;
  const { at, cluster } = view.record.started;
  return {
    name: check.title,
    status: 'skipped',
    message,
    flaky: false,
    historyId: check.id,
    testCaseId: `${encodeURIComponent(cluster.name)}/${check.id}`,
    titlePath: [cluster.name, check.id],
    description: '',
    labels: nonEmptyLabels([
      ['parentSuite', cluster.name],
      ['suite', check.id],
      ['layer', check.layer],
      ['id', check.id],
    ]),
    parameters: [],
    steps: [],
    start: Date.parse(at),
    stop: Date.parse(at),
  };
}

/** Returns undefined if the test case is not applicable. */
export function allureCase(judged: JudgedCase, { view, checks, causes, differences = [] }: AllureInput): AllureCase | undefined {
  const { id, test, result } = judged;
  if (result.status === 'not-applicable') return undefined;
  const check = checks.find((candidate) => candidate.id === test.check);
  const findings = causes.get(id) ?? [];
  const cluster = view.record.started.cluster.name;
  const command = result.status === 'pass' ? undefined : repeatCommand(judged, view);
  const failure = caseFailure(judged, view);
  const baseResult: AllureCase = {
    name: testName(test, headingOf(judged, check, view)),
    status: ALLURE_STATUS[result.status],
    ...(result.status === 'pass' ? {} : { message: reasonOf(judged, view) }),
    ...(command === undefined ? {} : { trace: `${result.code}\n\nRepeat it with:\n${command}` }),
    ...(failure === undefined ? {} : { trace: failureText(failure) }),
    flaky: result.flaky === true,
    historyId: id,
    testCaseId: `${encodeURIComponent(cluster)}/${id}`,
    titlePath: [cluster, test.check, targetNameOf(judged)],
    description: descriptionOf(check, findings, differencesOf(judged, findings, differences)),
    labels: labelsOf(judged, check, findings, cluster),
    parameters: parametersOf(judged),
    steps: requestSteps(judged, view),
    ...timeSpanOf(judged, view),
  };
  const spec = specOf(judged, view);
  return spec === undefined ? baseResult : asSpecTest(baseResult, judged, spec, view);
}

const TEXT_WIDTH = 100;

export function allureAttachments(
  judged: JudgedCase,
  { view, causes, record, differences = [] }: AllureInput,
): readonly AllureAttachment[] {
  const findings = causes.get(judged.id) ?? [];
  const command = repeatCommand(judged, view);
  const plainStyle = styleOf(/* color */ false);
  return [
    ...findings.map((finding) => ({
      name: `finding: ${finding.title}`,
      type: 'text/plain',
      content: terminalText(
        renderFinding(finding, {
          style: plainStyle,
          width: TEXT_WIDTH,
          record,
          labConfig: configOf(view.ctx.cluster.lab),
          labFaults: faultsOf(view.ctx.cluster.lab),
          differences: differencesFor({ differences }, finding),
        }),
      ),
    })),
    ...(command === undefined ? [] : [{ name: 'repeat it', type: 'text/plain', content: `${command}\n` }]),
    ...responseAttachments(judged, view),
  ];
}
