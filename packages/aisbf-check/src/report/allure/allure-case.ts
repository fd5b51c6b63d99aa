import type { Check } from '../../checks/core/check.js';
import type { JudgedCase, RunView } from '../../judge/run-view.js';
import type { Finding } from '../../model/finding.js';
import type { Spec } from '../../model/spec.js';
import type { Severity } from '../../model/test-case.js';
import type { ResultStatus } from '../../model/test-result.js';
import { renderFinding } from '../finding-text.js';
import { markdownText } from '../markdown-text.js';
import { repeatCommand } from '../repeat.js';
import { specDataOf, specOf } from '../specs/spec-cases.js';
import { caseFailure, failureText } from '../specs/spec-failures.js';
import { specTestName } from '../specs/test-name.js';
import { styleOf } from '../style.js';
import { terminalText } from '../terminal-text.js';
import { type AllureAttachment, responsesOf } from './responses.js';

export interface AllureLabel {
  readonly name: string;
  readonly value: string;
}

/** What one judged test case is in Allure. */
export interface AllureCase {
  /** For a person: what the test case shows, then its id. */
  readonly name: string;
  readonly status: 'passed' | 'failed' | 'broken' | 'skipped';
  /** Why, in one sentence; absent where it passed. */
  readonly message?: string;
  readonly trace?: string;
  readonly flaky: boolean;
  /** The CellId. */
  readonly historyId: string;
  /** The same within its cluster, so that two clusters can stand on one page. */
  readonly testCaseId: string;
  readonly titlePath: readonly string[];
  readonly description: string;
  readonly labels: readonly AllureLabel[];
  /** All of them excluded from the history's identity, which is the CellId alone. */
  readonly parameters: readonly AllureLabel[];
  /** Milliseconds since 1970: when the decisive request was asked, and answered. */
  readonly start: number;
  readonly stop: number;
}

export interface AllureInput {
  readonly view: RunView;
  readonly checks: readonly Check[];
  /** What explains a test case. */
  readonly causes: ReadonlyMap<string, readonly Finding[]>;
  /** The run record, as the command line names it. */
  readonly record?: string | null;
}

const STATUS_OF: Readonly<Record<Exclude<ResultStatus, 'not-applicable'>, AllureCase['status']>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'broken',
  'not-evaluated': 'skipped',
};

/** Allure has names of its own for how bad something is. */
const SEVERITY_OF: Readonly<Record<Severity, string>> = { critical: 'critical', error: 'normal', warning: 'minor' };

const present = (pairs: readonly (readonly [string, string | undefined])[]): readonly AllureLabel[] =>
  pairs.flatMap(([name, value]) => (value === undefined || value === '' ? [] : [{ name, value }]));

const placeOf = ({ cell }: JudgedCase): string => (cell.entry === 'balancer' ? 'balancer' : (cell.node ?? 'cluster'));

function parametersOf({ cell, factors }: JudgedCase): readonly AllureLabel[] {
  return present([
    ['node', cell.node ?? factors.node],
    ['identity', cell.identity ?? factors.identity],
    ['route', cell.route ?? factors.route],
    ['provider', factors.provider ?? factors.candidates?.join(', ')],
    ['entry', cell.entry ?? factors.entry],
    ['environment', factors.environment],
    ['part', cell.part],
  ]);
}

function labelsOf(judged: JudgedCase, check: Check | undefined, causes: readonly Finding[], cluster: string): readonly AllureLabel[] {
  const place = placeOf(judged);
  return present([
    ['id', judged.id],
    ['parentSuite', cluster],
    ['suite', judged.cell.check],
    ['subSuite', place],
    ['layer', check?.layer],
    ['severity', check === undefined ? undefined : SEVERITY_OF[check.severity]],
    ...causes.map(({ id }) => ['finding', id] as const),
    // The timeline's rows: what was asked of which node at which time.
    ['host', place],
    ['thread', judged.cell.check],
    ['framework', 'aisbf-check'],
  ]);
}

/** `every node uses the shared database: n3 (shared-database/n3/-/-/-/-)`. */
function nameOf({ id, cell }: JudgedCase, check: Check | undefined): string {
  const about = [cell.node, cell.identity, cell.route, cell.entry, cell.part].filter((part) => part !== undefined).join(', ');
  const title = check?.title ?? cell.check;
  return `${about === '' ? title : `${title}: ${about}`} (${id})`;
}

/** When the decisive request was asked and answered; for what asked nothing, the run's begin. */
function spanOf({ verdict }: JudgedCase, { seen, record }: RunView): { readonly start: number; readonly stop: number } {
  const decisive = verdict.evidence.flatMap((key) => seen.get(key) ?? [])[0];
  const start = Date.parse(decisive?.at ?? record.started.at);
  return { start, stop: start + Math.round(decisive?.durationMs ?? 0) };
}

function descriptionOf(check: Check | undefined, causes: readonly Finding[]): string {
  const lines = causes.map(
    ({ title, firstCheck, id, waived }) =>
      `**${waived === null ? 'Cause' : 'Waived'}:** ${markdownText(title)} (\`${id}\`)\n\n**First check:** ${markdownText(firstCheck)}`,
  );
  return [...lines, ...(check === undefined ? [] : [`This test case shows whether ${check.title}.`])].join('\n\n');
}

/** The test of a spec is named and grouped as its author wrote it, and lasts as long as all its steps. */
function asSpecTest(general: AllureCase, judged: JudgedCase, spec: Spec, view: RunView): AllureCase {
  const failure = caseFailure(judged, view);
  const labels = { suite: spec.file, subSuite: spec.name, severity: SEVERITY_OF[spec.severity] };
  const { latencyMs } = specDataOf(judged.verdict);
  return {
    ...general,
    name: specTestName(judged.cell),
    ...(failure === undefined ? {} : { trace: failureText(failure) }),
    titlePath: [view.record.started.cluster.name, spec.file, spec.name],
    labels: [
      ...general.labels.filter(({ name }) => !(name in labels)),
      ...present([...Object.entries(labels), ...spec.tags.map((tag) => ['tag', tag] as const)]),
    ],
    parameters: [
      ...general.parameters.filter(({ name }) => name !== 'part'),
      { name: 'file', value: failure?.file ?? spec.file },
      { name: 'line', value: String((failure?.at ?? spec.at).line) },
    ],
    stop: latencyMs === undefined ? general.stop : general.start + Math.round(latencyMs),
  };
}

/** The case of one test case; undefined where it is not applicable, which has no test. */
export function allureCase(judged: JudgedCase, { view, checks, causes }: AllureInput): AllureCase | undefined {
  const { id, cell, verdict } = judged;
  if (verdict.status === 'not-applicable') return undefined;
  const check = checks.find((one) => one.id === cell.check);
  const own = causes.get(id) ?? [];
  const cluster = view.record.started.cluster.name;
  const command = verdict.status === 'pass' ? undefined : repeatCommand(judged, view);
  const general: AllureCase = {
    name: nameOf(judged, check),
    status: STATUS_OF[verdict.status],
    ...(verdict.status === 'pass' ? {} : { message: verdict.reason }),
    ...(command === undefined ? {} : { trace: `${verdict.code}\n\nRepeat it with:\n${command}` }),
    flaky: verdict.flaky === true,
    historyId: id,
    testCaseId: `${encodeURIComponent(cluster)}/${id}`,
    titlePath: [cluster, cell.check, placeOf(judged)],
    description: descriptionOf(check, own),
    labels: labelsOf(judged, check, own, cluster),
    parameters: parametersOf(judged),
    ...spanOf(judged, view),
  };
  const spec = specOf(judged, view);
  return spec === undefined ? general : asSpecTest(general, judged, spec, view);
}

/** Columns of a finding's text where it is read in a browser. */
const WIDTH = 100;

/** What goes with the case of a test case: what explains it, the command that repeats it, and the answers it was judged on. */
export function allureAttachments(judged: JudgedCase, { view, causes, record }: AllureInput): readonly AllureAttachment[] {
  const own = causes.get(judged.id) ?? [];
  const command = repeatCommand(judged, view);
  return [
    ...own.map((finding) => ({
      name: `finding: ${finding.title}`,
      type: 'text/plain',
      content: terminalText(renderFinding(finding, { style: styleOf(false), width: WIDTH, record })),
    })),
    ...(command === undefined ? [] : [{ name: 'repeat it', type: 'text/plain', content: `${command}\n` }]),
    ...responsesOf(judged, view),
  ];
}
