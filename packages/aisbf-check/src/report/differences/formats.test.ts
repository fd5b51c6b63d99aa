import { describe, expect, it } from 'vitest';
import { stored } from '../../../testing/stored/records.js';
import { allChecks } from '../../checks/registry.js';
import { assessOnItsDay, settleAssessment } from '../../run/assess.js';
import { CaseOutcomes } from '../../vitest/case-outcomes.js';
import { findingTests } from '../../vitest/finding-tests.js';
import { closingLines } from '../../vitest/plugin/red-run.js';
import { allureCase } from '../allure/allure-case.js';
import { allureRun } from '../allure/run-view.js';
import { buildDocument } from '../build-document.js';
import { documentSchema } from '../document-schema.js';
import { loadReporter } from '../registry.js';
import { renderTerminal } from '../terminal.js';
import { differencesOfRun } from './run-differences.js';

const failed = assessOnItsDay(stored('x02-key-revoked-on-two-nodes'), allChecks);
const { view } = failed;
// Without its findings, the same run has a spec without a result, and nothing that explains it.
const cases = view.cases.filter(({ result }) => result.status !== 'fail');
const unexplained = { view: { ...view, cases }, causes: new Map() };
const inconclusive = {
  ...unexplained,
  document: buildDocument(unexplained.view, { findings: [], explained: new Set() }, { checks: allChecks, record: null }),
};

const ROWS =
  /beta\/chat-model as ops.{0,120}aisbf-2, aisbf-3.{1,20}500 .{1,6}Error code: 401 - This API key is not valid.{1,80}aisbf-1.{1,10}200/s;

describe.each([
  ['a failed run', failed, 1],
  ['an inconclusive run', inconclusive, 2],
])('%s', (_, run, exitCode) => {
  it('has the differences in its document', () => {
    expect(run.document.exitCode).toBe(exitCode);
    expect(documentSchema.parse(run.document).differences).toEqual([
      {
        finding: exitCode === 1 ? expect.stringMatching(/^node-cannot-reach-provider: /) : null,
        request: { method: 'POST', path: '/api/v1/chat/completions', model: 'beta/chat-model', caller: 'ops' },
        similarRequests: 0,
        responses: [
          {
            targets: ['aisbf-2', 'aisbf-3'].map((name) => ({ name, count: 1, of: 1 })),
            status: 500,
            error: 'Error code: 401 - This API key is not valid.',
            isExpected: false,
          },
          { targets: [{ name: 'aisbf-1', count: 2, of: 2 }], status: 200, isExpected: true },
        ],
      },
    ]);
  });

  it.each(['text', 'short', 'markdown', 'html', 'github'] as const)('shows them in the format %s', async (format) => {
    expect(await (await loadReporter(format)).render(run, { color: false, all: false })).toMatch(ROWS);
  });

  it('shows them once in Vitest: in the error of their finding, or else in the last lines', () => {
    const outcomes = new CaseOutcomes(run, { withAllure: false });
    const closing = closingLines(outcomes, { options: { cluster: 'aisbf-check.yaml' } }).join('\n');
    const errors = findingTests(outcomes).map(({ outcome }) => outcome.message);
    expect([...errors, closing].filter((text) => ROWS.test(text))).toHaveLength(1);
  });

  it('shows them in Allure, at a test that did not pass', () => {
    const spec = run.view.cases.find(({ test, result }) => test.check === 'specs' && result.status !== 'pass') ?? expect.unreachable();
    const { differences } = run.document;
    expect(allureCase(spec, { ...run, checks: allChecks, differences })?.description).toMatch(ROWS);
  });
});

it('shows the differences directly below the title of their finding', () => {
  expect(renderTerminal(view, failed.document, { color: false }).split('\n').slice(1, 4)).toEqual([
    '  compared     POST /api/v1/chat/completions beta/chat-model as ops',
    '                 aisbf-2, aisbf-3: 500 "Error code: 401 - This API key is not valid."',
    '                 aisbf-1: 200',
  ]);
  expect(allureRun(view, failed.document).errors[0]?.trace).toMatch(ROWS);
});

it('finds no differences for a run that passed, or for a waived finding', () => {
  const { findings } = failed.document;
  const settlement = settleAssessment(failed, {});
  expect(differencesOfRun({ ...failed, findings }, { ...settlement, exitCode: 0 })).toEqual([]);
  const waived = findings.map((finding) => ({ ...finding, waived: { reason: 'known', expires: '2099-01-01' } }));
  expect(differencesOfRun({ ...failed, findings: waived }, settlement)).toEqual([]);
});

it.each(['x02-key-revoked-without-global-token', 'x13-three-nodes-restart', 'every-third-call-overloaded'])(
  'the report of %s leaves no line but a command for the terminal to break',
  (name) => {
    const run = assessOnItsDay(stored(name), allChecks);
    const lines = renderTerminal(run.view, run.document, { color: false, width: 72 }).split('\n');
    expect(lines.filter((line) => line.length > 72 && !/^ {2}(?:next|repeat) /.test(line))).toEqual([]);
  },
);
