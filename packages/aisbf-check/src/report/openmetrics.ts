import { isPlainObject } from 'es-toolkit';
import { Gauge, type OpenMetricsContentType, Registry } from 'prom-client';
import { allChecks } from '../checks/registry.js';
import type { JudgedCase, RunView } from '../judge/run-view.js';
import type { Observation } from '../model/observation.js';
import type { ResultStatus } from '../model/test-result.js';
import { scopeOf } from '../record/scope-of-run.js';
import { spentBy } from '../record/spent.js';
import type { Assessment } from './assessment.js';
import { FINDING_LABELS, type FindingSeries, findingSeriesOf, type OpenFinding } from './finding-series.js';
import type { ReportContext, Reporter } from './reporter.js';

/** An identity appears by its id in the cluster file, never by its user name or token. */
const CASE_LABELS = ['cluster', 'check', 'node', 'identity', 'route', 'provider', 'entry', 'part'] as const;

const RESULTS: Readonly<Record<Exclude<ResultStatus, 'not-applicable'>, string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'inconclusive',
  'not-evaluated': 'skipped',
};

const INCONCLUSIVE_EXIT_CODE = 2;

const caseLabels = (cluster: string, { test, factors }: JudgedCase): Record<(typeof CASE_LABELS)[number], string> => ({
  cluster,
  check: test.check,
  node: test.node ?? '',
  identity: test.identity ?? '',
  route: test.route ?? '',
  provider: factors.provider ?? '',
  entry: test.entry ?? '',
  part: test.part ?? '',
});

type Registers = [Registry<OpenMetricsContentType>];

function setRunGauge(name: string, help: string, cluster: string, value: number, registers: Registers): void {
  new Gauge({ name, help, labelNames: ['cluster'], registers }).set({ cluster }, value);
}

/** All that is known of a run that could not start. */
export interface UnstartedRun {
  readonly cluster: string;
  readonly scope: string;
  /** The time of the attempt, in ISO 8601. */
  readonly at: string;
  readonly openFindings: readonly OpenFinding[];
}

function registerOutcome({ cluster, at }: Pick<UnstartedRun, 'cluster' | 'at'>, exitCode: number, registers: Registers): void {
  setRunGauge('aisbf_check_exit_code', 'Exit code of the run: 0 passed, 1 failed, 2 inconclusive.', cluster, exitCode, registers);
  setRunGauge('aisbf_check_started_timestamp_seconds', 'When the run started.', cluster, Date.parse(at) / 1000, registers);
}

function registerRunMetrics({ document: { cluster, exitCode }, view }: Assessment, registers: Registers): void {
  const spent = spentBy(view.record);
  const { started, ended } = view.record;
  registerOutcome({ cluster, at: started.at }, exitCode, registers);
  // A run that was killed has no end.
  if (ended !== undefined)
    setRunGauge('aisbf_check_duration_seconds', 'How long the run took.', cluster, ended.durationMs / 1000, registers);
  setRunGauge('aisbf_check_requests', 'Requests that the run sent.', cluster, spent.requests, registers);
  setRunGauge('aisbf_check_completions', 'Chats that the run paid for.', cluster, spent.completions, registers);
}

function registerFindingSeries(series: readonly FindingSeries[], registers: Registers): void {
  const finding = new Gauge({
    name: 'aisbf_check_finding',
    help: 'A finding of the run: 1, or 0 while it is waived.',
    labelNames: FINDING_LABELS,
    registers,
  });
  for (const { labels, isWaived } of series) finding.set(labels, isWaived ? 0 : 1);
}

function registerFindings({ document: { findings, cluster } }: Assessment, registers: Registers, context?: ReportContext): void {
  registerFindingSeries([...(context?.openFindings ?? []), ...findings.map((finding) => findingSeriesOf(finding, cluster))], registers);
}

/** Routes and identities are not labels here, which keeps the number of time series small. */
function registerTestCaseCounts({ document: { cluster }, view }: Assessment, registers: Registers): void {
  const count = new Gauge({
    name: 'aisbf_check_test_cases',
    help: 'Tests of a check on a node by result: passed, failed, inconclusive or skipped.',
    labelNames: ['cluster', 'check', 'node', 'result'],
    registers,
  });
  for (const { test, result } of view.cases) {
    if (result.status === 'not-applicable') continue;
    count.inc({ cluster, check: test.check, node: test.node ?? '', result: RESULTS[result.status] });
  }
}

const isChatOfSpec = ({ question }: Observation): boolean =>
  question.kind === 'http' && question.step !== undefined && question.chat !== undefined && question.chat.isOtherInference === undefined;

/** The first evidence is the probe that decided the result. A spec that passed has all its steps there, and its last chat decided. */
function decisiveProbeOf({ result: { status, evidence } }: JudgedCase, { responses }: RunView): Observation | undefined {
  const probes = evidence.map((key) => responses.get(key));
  const lastChat = status === 'pass' ? probes.findLast((probe) => probe !== undefined && isChatOfSpec(probe)) : undefined;
  return lastChat ?? probes[0];
}

/** A spec's chat with a rotation has no provider. Its model stands for the route, so that a query can tell it from other requests. */
function routeOfChat(probe: Observation): string {
  const { question } = probe;
  if (question.kind !== 'http' || !isChatOfSpec(probe) || question.factors.provider !== undefined) return '';
  const { body } = question;
  return isPlainObject(body) && typeof body['model'] === 'string' ? body['model'] : '';
}

function registerTestCases({ document, view }: Assessment, registers: Registers): void {
  const options = { labelNames: CASE_LABELS, registers };
  const passed = new Gauge({
    name: 'aisbf_check_test_case_passed',
    help: 'Result of a test: 1 passed, 0 failed. Without a result it is absent.',
    ...options,
  });
  const seconds = new Gauge({
    name: 'aisbf_check_test_case_duration_seconds',
    help: 'Duration of the probe that decided a test.',
    ...options,
  });
  for (const judged of view.cases) {
    const { status } = judged.result;
    if (status !== 'pass' && status !== 'fail') continue;
    const labels = caseLabels(document.cluster, judged);
    passed.set(labels, status === 'pass' ? 1 : 0);
    const decisive = decisiveProbeOf(judged, view);
    if (decisive !== undefined) seconds.set({ ...labels, route: labels.route || routeOfChat(decisive) }, decisive.durationMs / 1000);
  }
}

function createRegistry(scope: string): Registry<OpenMetricsContentType> {
  const registry = new Registry<OpenMetricsContentType>();
  registry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE);
  // A filtered run gets a `scope` label such as `--node n3`, so that its results are not mixed with those of the whole cluster.
  if (scope !== '') registry.setDefaultLabels({ scope });
  return registry;
}

type RegisterMetrics = (assessment: Assessment, registers: Registers, context: ReportContext) => void;

const createRenderer =
  (registrations: readonly RegisterMetrics[]): Reporter['render'] =>
  (assessment, context) => {
    const registry = createRegistry(scopeOf(assessment.view.record.started, allChecks));
    for (const register of registrations) register(assessment, [registry], context);
    return registry.metrics();
  };

/** The run counts as inconclusive, because that is the value on which existing alert rules fire. */
export function renderUnstartedRun(run: UnstartedRun): Promise<string> {
  const registry = createRegistry(run.scope);
  registerOutcome(run, INCONCLUSIVE_EXIT_CODE, [registry]);
  registerFindingSeries(run.openFindings, [registry]);
  return registry.metrics();
}

const SIGNATURE = /^# HELP aisbf_check_/;

const SUMMARY_METRICS = [registerRunMetrics, registerFindings, registerTestCaseCounts] as const;

export const openmetricsReporter = {
  id: 'openmetrics',
  title: 'OpenMetrics text',
  writesTo: { file: 'reports/aisbf-check.prom' },
  signature: SIGNATURE,
  render: createRenderer([...SUMMARY_METRICS, registerTestCases]),
} satisfies Reporter;

/** Writes the metrics without the gauges for single test cases. A large cluster has very many of those time series. */
export const openmetricsSummaryReporter = {
  id: 'openmetrics-summary',
  title: 'OpenMetrics summary',
  writesTo: { file: 'reports/aisbf-check.prom' },
  signature: SIGNATURE,
  render: createRenderer(SUMMARY_METRICS),
} satisfies Reporter;
