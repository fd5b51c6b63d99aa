import { Gauge, type OpenMetricsContentType, Registry } from 'prom-client';
import { allChecks } from '../checks/registry.js';
import type { JudgedCase } from '../judge/run-view.js';
import type { ResultStatus } from '../model/test-result.js';
import { scopeOf } from '../record/scope-of-run.js';
import { spentBy } from '../record/spent.js';
import type { Assessment } from './assessment.js';
import type { Reporter } from './reporter.js';

/** An identity appears by its id in the cluster file, never by its user name or token. */
const CASE_LABELS = ['cluster', 'check', 'node', 'identity', 'route', 'provider', 'entry', 'part'] as const;

const RESULTS: Readonly<Record<Exclude<ResultStatus, 'not-applicable'>, string>> = {
  pass: 'passed',
  fail: 'failed',
  unknown: 'inconclusive',
  'not-evaluated': 'skipped',
};

const caseLabels = (cluster: string, { cell, factors }: JudgedCase): Record<(typeof CASE_LABELS)[number], string> => ({
  cluster,
  check: cell.check,
  node: cell.node ?? '',
  identity: cell.identity ?? '',
  route: cell.route ?? '',
  provider: factors.provider ?? '',
  entry: cell.entry ?? '',
  part: cell.part ?? '',
});

type Registers = [Registry<OpenMetricsContentType>];

function registerRunMetrics({ document, view }: Assessment, registers: Registers): void {
  const labelNames = ['cluster'] as const;
  const gauge = (name: string, help: string): Gauge<'cluster'> => new Gauge({ name, help, labelNames, registers });
  const { cluster } = document;
  const spent = spentBy(view.record);
  const { started, ended } = view.record;
  gauge('aisbf_check_exit_code', 'Exit code of the run: 0 passed, 1 failed, 2 inconclusive.').set({ cluster }, document.exitCode);
  gauge('aisbf_check_started_timestamp_seconds', 'When the run started.').set({ cluster }, Date.parse(started.at) / 1000);
  // A run that was killed has no end.
  if (ended !== undefined) gauge('aisbf_check_duration_seconds', 'How long the run took.').set({ cluster }, ended.durationMs / 1000);
  gauge('aisbf_check_requests', 'Requests that the run sent.').set({ cluster }, spent.requests);
  gauge('aisbf_check_completions', 'Chat completions that the run paid for.').set({ cluster }, spent.completions);
}

function registerFindings({ document }: Assessment, registers: Registers): void {
  const finding = new Gauge({
    name: 'aisbf_check_finding',
    help: 'A finding of the run: 1, or 0 while it is waived.',
    labelNames: ['cluster', 'finding', 'title', 'severity', 'layer', 'fix', 'suspects', 'first_check'],
    registers,
  });
  for (const { id, title, severity, layer, fix, culprits, firstCheck, waived } of document.findings) {
    const suspects = culprits.map(({ factor, level }) => `${factor}:${level}`).join(',');
    const { cluster } = document;
    const labels = { cluster, finding: id, title, severity, layer: layer ?? '', fix: fix ?? '', suspects, first_check: firstCheck };
    finding.set(labels, waived === null ? 1 : 0);
  }
}

/** Routes and identities are not labels here, which keeps the number of time series small. */
function registerTestCaseCounts({ document: { cluster }, view }: Assessment, registers: Registers): void {
  const count = new Gauge({
    name: 'aisbf_check_test_cases',
    help: 'Test cases of a check on a node by result: passed, failed, inconclusive or skipped.',
    labelNames: ['cluster', 'check', 'node', 'result'],
    registers,
  });
  for (const { cell, verdict } of view.cells) {
    if (verdict.status === 'not-applicable') continue;
    count.inc({ cluster, check: cell.check, node: cell.node ?? '', result: RESULTS[verdict.status] });
  }
}

function registerTestCases({ document, view }: Assessment, registers: Registers): void {
  const { cells, seen } = view;
  const options = { labelNames: CASE_LABELS, registers };
  const passed = new Gauge({
    name: 'aisbf_check_test_case_passed',
    help: 'Result of a test case: 1 passed, 0 failed. Without a result it is absent.',
    ...options,
  });
  const seconds = new Gauge({
    name: 'aisbf_check_test_case_duration_seconds',
    help: 'Duration of the probe that decided a test case.',
    ...options,
  });
  for (const testCase of cells) {
    const { status, evidence } = testCase.verdict;
    if (status !== 'pass' && status !== 'fail') continue;
    const labels = caseLabels(document.cluster, testCase);
    passed.set(labels, status === 'pass' ? 1 : 0);
    // The first evidence is the probe that decided the result.
    const [decisiveKey] = evidence;
    const decisive = decisiveKey === undefined ? undefined : seen.get(decisiveKey);
    if (decisive !== undefined) seconds.set(labels, decisive.durationMs / 1000);
  }
}

type RegisterMetrics = (assessment: Assessment, registers: Registers) => void;

const createRenderer =
  (registrations: readonly RegisterMetrics[]): Reporter['render'] =>
  (assessment) => {
    const registry = new Registry<OpenMetricsContentType>();
    registry.setContentType(Registry.OPENMETRICS_CONTENT_TYPE);
    // A filtered run gets a `scope` label such as `--node n3`, so that its results are not mixed with those of the whole cluster.
    const scope = scopeOf(assessment.view.record.started, allChecks);
    if (scope !== '') registry.setDefaultLabels({ scope });
    for (const register of registrations) register(assessment, [registry]);
    return registry.metrics();
  };

const SUMMARY_METRICS = [registerRunMetrics, registerFindings, registerTestCaseCounts] as const;

export const openmetricsReporter = {
  id: 'openmetrics',
  title: 'OpenMetrics text',
  writesTo: { file: 'reports/aisbf-check.prom' },
  render: createRenderer([...SUMMARY_METRICS, registerTestCases]),
} satisfies Reporter;

/** Writes the metrics without the gauges for single test cases. A large cluster has very many of those time series. */
export const openmetricsSummaryReporter = {
  id: 'openmetrics-summary',
  title: 'OpenMetrics summary',
  writesTo: { file: 'reports/aisbf-check.prom' },
  render: createRenderer(SUMMARY_METRICS),
} satisfies Reporter;
