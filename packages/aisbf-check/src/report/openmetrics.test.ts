import { expect, test } from 'vitest';
import { aCheck, aFinding, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { openmetricsReporter, openmetricsSummaryReporter } from './openmetrics.js';

const view = viewOf(
  [
    judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine', ['http/n1']),
    judged({ check: 'node-health', node: 'n2' }, 'fail', 'silent', ['http/n2']),
    judged({ check: 'node-health', node: 'n2', part: 'steady' }, 'unknown', 'no way to tell'),
    judged({ check: 'node-health', node: 'n2', part: 'connections' }, 'not-evaluated', 'spared'),
    judged({ check: 'route-matrix', node: 'n2', route: 'quick', identity: 'ops' }, 'fail', 'silent', ['http/n2']),
  ],
  [observed(httpRequest('n1')), observed(httpRequest('n2'))],
);
const checks = [aCheck('node-health'), aCheck('route-matrix')];
const document = buildDocument(view, { findings: [aFinding()], explained: new Set() }, { checks, record: 'r.ndjson' });
const assessment = { view, document, causes: new Map() };
const CONTEXT = { color: false, all: false };
const linesOf = (text: string, name: string) => text.split('\n').filter((line) => line.startsWith(`${name}{`));

test('counts test cases by result, so that an inconclusive one does not count as passed', async () => {
  expect(linesOf(await openmetricsSummaryReporter.render(assessment, CONTEXT), 'aisbf_check_test_cases')).toEqual([
    'aisbf_check_test_cases{cluster="shop",check="node-health",node="n1",result="passed"} 1',
    'aisbf_check_test_cases{cluster="shop",check="node-health",node="n2",result="failed"} 1',
    'aisbf_check_test_cases{cluster="shop",check="node-health",node="n2",result="inconclusive"} 1',
    'aisbf_check_test_cases{cluster="shop",check="node-health",node="n2",result="skipped"} 1',
    'aisbf_check_test_cases{cluster="shop",check="route-matrix",node="n2",result="failed"} 1',
  ]);
});

test('the summary format differs only in omitting the series of single test cases', async () => {
  const [full, summary] = [
    await openmetricsReporter.render(assessment, CONTEXT),
    await openmetricsSummaryReporter.render(assessment, CONTEXT),
  ];
  expect(linesOf(full, 'aisbf_check_test_case_passed').map((line) => line.at(-1))).toEqual(['1', '0', '0']);
  const isOfCase = (line: string) => /aisbf_check_test_case_/.test(line);
  expect(full.split('\n').filter((line) => !isOfCase(line))).toEqual(summary.split('\n'));
});

test('a finding has its first check as a label', async () => {
  const [line = ''] = linesOf(await openmetricsSummaryReporter.render(assessment, CONTEXT), 'aisbf_check_finding');
  expect(line).toContain(`first_check="${aFinding().firstCheck}"`);
});

test('a narrowed run shares no series with the whole cluster', async () => {
  const record = { ...view.record, started: { ...view.record.started, selection: { node: ['n2'] } } };
  const text = await openmetricsReporter.render({ ...assessment, view: { ...view, record } }, CONTEXT);
  expect(linesOf(text, 'aisbf_check_exit_code')).toEqual(['aisbf_check_exit_code{cluster="shop",scope="--node n2"} 1']);
  expect(text.split('\n').filter((line) => line.startsWith('aisbf_') && !line.includes('scope="--node n2"'))).toEqual([]);
});
