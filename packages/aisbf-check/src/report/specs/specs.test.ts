import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { describe, expect, test } from 'vitest';
import { aCheck, aFinding, httpRequest, judged, observed, viewOf } from '../../../testing/report/a-view.js';
import { aSpec, aStep } from '../../../testing/report/specs.js';
import { withCluster } from '../../../testing/stored/given-results.js';
import type { JudgedCase } from '../../judge/run-view.js';
import { caseId } from '../../model/case-id.js';
import type { Finding } from '../../model/finding.js';
import type { Spec } from '../../model/spec.js';
import type { TestResult } from '../../model/test-result.js';
import { allureCase } from '../allure/allure-case.js';
import type { Assessment } from '../assessment.js';
import { buildDocument } from '../build-document.js';
import { documentSchema } from '../document-schema.js';
import { loadReporter, type ReportFormat } from '../registry.js';
import type { ReportContext } from '../reporter.js';
import { codeFrame } from './code-frame.js';
import { withExplainedSpecs } from './explained-specs.js';
import { readableCaseId } from './readable-id.js';

function result(spec: Spec, node: string, status: TestResult['status'], data: TestResult['data'], reason = 'as expected'): JudgedCase {
  const testCase = judged({ check: 'specs', node, identity: 'ops', part: spec.name }, status, reason, [`http/${node}`]);
  return { ...testCase, result: { ...testCase.result, data } };
}

/** Builds a run of these specs in which `finding` explains every failure. */
function assessed(specs: readonly Spec[], cases: readonly JudgedCase[], finding: Finding = aFinding()): Assessment {
  const observations = ['n1', 'n2'].map((node) => observed(httpRequest(node, { path: '/version', step: {} })));
  const view = withCluster(viewOf(cases, observations), { specs });
  const failed = cases.filter(({ result }) => result.status === 'fail').map(({ id }) => id);
  const found = failed.length === 0 ? [] : [finding];
  const { findings } = withExplainedSpecs({ findings: found, causes: found.map((cause) => ({ finding: cause, cases: failed })) }, view);
  const document = buildDocument(view, { findings, explained: new Set(failed) }, { checks: [aCheck('specs')], record: null });
  return { view, document, causes: new Map(failed.map((id) => [id, findings])) };
}

const render = async (format: ReportFormat, assessment: Assessment, context: Partial<ReportContext> = {}): Promise<string> =>
  (await loadReporter(format)).render(assessment, { color: false, all: false, ...context });

const version = aSpec({ tags: ['smoke'] });
const spreads = aSpec({ name: 'a change spreads', at: { line: 6, column: 3, text: '- name: a change spreads' } });
const AT_LINE_4 = { file: 'specs/app.yaml', line: 4, column: 22, sourceLine: '  expect: { json: { version: "2" } }' };
const mismatch = { ...AT_LINE_4, expected: 'version to be "2"', received: '"1"', latencyMs: 61 };
const passing = [
  result(spreads, 'n1', 'pass', { latencyMs: 400, convergedAfterMs: { n2: 340 } }),
  result(spreads, 'n2', 'pass', { latencyMs: 180, convergedAfterMs: { n1: 120 } }),
  result(version, 'n1', 'pass', { latencyMs: 48 }),
];
const failing = [...passing, result(version, 'n2', 'fail', mismatch, 'expected version to be "2", got "1"')];
const green = assessed([spreads, version], passing);
const red = assessed([spreads, version], failing);

describe('the document', () => {
  test('lists each spec with its tests, and each finding with the specs that it explains', () => {
    expect(documentSchema.parse(red.document)).toEqual(red.document);
    expect(red.document.findings).toMatchObject([{ specs: [version.name] }]);
    expect(red.document.specs).toMatchObject([
      { name: spreads.name, status: 'pass', tests: [{ convergedAfterMs: { n2: 340 } }, {}] },
      {
        name: version.name,
        file: 'specs/app.yaml',
        line: 1,
        tags: ['smoke'],
        status: 'fail',
        tests: [
          { node: 'n1', identity: 'ops', status: 'pass', latencyMs: 48 },
          { node: 'n2', status: 'fail', failure: { line: 4, column: 22, received: '"1"' } },
        ],
      },
    ]);
  });

  test('has no specs key if the run has no specs', () => {
    expect(assessed([], [judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine')]).document).not.toHaveProperty('specs');
  });
});

test.each(['text', 'markdown', 'html'] as const)('%s lists the specs of a passing run with their latency', async (format) => {
  const text = await render(format, green);
  for (const part of [version.name, '48 ms', spreads.name, '180–400 ms', 'met after 340 ms on n2, 120 ms on n1'])
    expect(text).toContain(part);
});

test('the terminal shows a failure where it was written, and --all lists failing specs first', async () => {
  const text = await render('text', red);
  expect(text).toContain(
    [
      '✗ the version is shown > on n2 as ops',
      '  specs/app.yaml:4:22',
      '    1 | - name: the version is shown',
      '    3 |   request: GET /version',
      '  > 4 |   expect: { json: { version: "2" } }',
      '      |                      ^',
      '  expected  version to be "2"',
      '  received  "1"',
      '  repeat    curl ',
    ].join('\n'),
  );
  expect(text).toMatch(/repeat +curl .*n2\.test.*\/version/);
  expect(text).toContain('2 specs: 1 failed, 1 passed\n\n');
  expect(await render('text', red, { all: true })).toMatch(
    /2 specs: 1 failed, 1 passed\n {2}✗ the version is shown +1 of 2 failed +48–61 ms\n {2}✓ a change spreads/,
  );
});

test('of hundreds of specs, the failing one is shown and the others are counted', async () => {
  const many = Array.from({ length: 300 }, (_, index) => aSpec({ name: `spec ${index}` }));
  const run = assessed(
    many,
    many.map((spec, index) => (index === 299 ? result(spec, 'n1', 'fail', mismatch) : result(spec, 'n1', 'pass', { latencyMs: 5 }))),
  );
  const text = await render('text', run);
  expect(text).toContain('✗ spec 299 > on n1');
  expect(text).toContain('300 specs: 1 failed, 299 passed\n\n');
  expect(await render('text', run, { all: true })).toContain('✓ spec 298');
});

test.each(['text', 'markdown', 'html'] as const)('%s counts the specs that lack a permission, whatever the verdict', async (format) => {
  const chats = ['first chat', 'second chat'].map((name) => aSpec({ name }));
  const withheld = { because: 'effect-not-allowed', allow: 'spends' };
  const skipped = chats.flatMap((spec) => ['n1', 'n2'].map((node) => result(spec, node, 'not-evaluated', withheld)));
  for (const others of [passing, failing]) {
    const text = await render(format, assessed([spreads, version, ...chats], [...others, ...skipped]), { width: 120 });
    expect(text.replace(/\s+/g, ' ').split('2 specs skipped: they need --allow spends')).toHaveLength(2);
  }
});

const testCasesIn = (xml: string): unknown =>
  new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '', isArray: (name) => name === 'testcase' }).parse(xml).testsuites
    .testsuite[1].testcase;

test('JUnit has a readable name, the file, the line and the time', async () => {
  expect(testCasesIn(await render('junit', red))).toMatchObject([
    { name: 'a change spreads > on n1 as ops', file: 'specs/app.yaml', line: '6', time: '0.4' },
    {},
    {},
    {
      name: 'the version is shown > on n2 as ops',
      line: '4',
      time: '0.061',
      properties: { property: expect.arrayContaining([{ name: 'node', value: 'n2' }]) },
      failure: { '#text': expect.stringMatching(/^specs\/app\.yaml:4:22\n.*> 4 \|.*received: "1"\nRepeat it with:\ncurl /s) },
    },
  ]);
});

test('Allure has a readable name, the file, the line and the time', () => {
  const [, , , failed] = failing.map((judged) => allureCase(judged, { ...red, checks: [] }));
  expect(failed).toMatchObject({
    name: 'the version is shown > on n2 as ops',
    trace: expect.stringMatching(/^specs\/app\.yaml:4:22\n.*curl /s),
    labels: expect.arrayContaining([{ name: 'tag', value: 'smoke' }]),
    parameters: expect.arrayContaining([{ name: 'line', value: '4' }]),
    stop: (failed?.start ?? 0) + 61,
  });
});

describe('a GitHub annotation', () => {
  test('points at the failed line, with a path from the root of the repository', async () => {
    const text = await render('github', red, { folderInRepository: 'deploy' });
    expect(text).toMatch(
      /^::error file=deploy\/specs\/app\.yaml,line=4,col=22,title="the version is shown" fails on n2 as ops::.*%0Acurl /m,
    );
  });

  test('is the only one for its spec, also if the nodes fail at different lines and the finding names one', async () => {
    const finding = aFinding({ id: 'spec-fails-on-component', title: 'The spec fails only on n2 and n3' });
    const cases = [...failing, result(version, 'n3', 'fail', { ...mismatch, line: 3, received: '500' })];
    const annotations = (await render('github', assessed([spreads, version], cases, finding))).trimEnd().split('\n');
    expect(annotations).toEqual([expect.stringMatching(/line=4,.*app.yaml:4:22.*on n3.*app.yaml:3:22.*The spec fails only on n2 and n3/)]);
  });

  test('is omitted while the finding is waived', async () => {
    const waived = aFinding({ waived: { reason: 'known', expires: '2031-01-01' } });
    expect(await render('github', assessed([spreads, version], failing, waived))).toBe('');
  });
});

describe('text from a spec is escaped', () => {
  const TEXT = '<img src=x> | ``` ]]> [a](b)\u001b[2J\u202e\n::stop-commands::x, 100%';
  const at = { line: 1, column: 1, text: TEXT };
  const spec = aSpec({ name: TEXT, file: TEXT, tags: [TEXT], at });
  const data = { file: TEXT, line: 2, column: 1, sourceLine: TEXT, expected: TEXT, received: TEXT };
  const run = assessed([spec], [result(spec, 'n1', 'fail', data, TEXT)]);

  test.each(['text', 'short', 'markdown', 'html'] as const)('%s has no control character and no workflow command', async (format) => {
    const text = await render(format, run);
    expect(text).not.toMatch(/(?!\n)\p{Cc}|\u202e/u);
    if (format !== 'html') expect(text).not.toMatch(/^\s*::/m);
  });

  test('markup in it is not interpreted', async () => {
    expect(await render('html', run)).not.toContain('<img');
    expect((await render('markdown', run)).replace(/^````text\n.*?\n````$/ms, '')).not.toMatch(/(?<!\\)<img|\[a\]\(b\)/);
    const xml = await render('junit', run);
    expect(XMLValidator.validate(xml)).toBe(true);
    expect(testCasesIn(xml)).toMatchObject([{ failure: { '#text': expect.stringContaining('received: <img src=x> | ``` ]]>') } }]);
    const annotations = (await render('github', run)).trimEnd().split('\n');
    expect(annotations).toEqual([
      expect.stringMatching(/^::error title=/),
      expect.stringMatching(/^::error file=[^,:]*,line=2,col=1,title=[^,:]*::/),
    ]);
  });
});

test('the frame of a very long line shows the part around the column', () => {
  const text = `${'a'.repeat(200)}HERE${'b'.repeat(200)}`;
  const spec = aSpec({ steps: [aStep({ at: { line: 1, column: 1, text } })] });
  const [line = '', caret = ''] = codeFrame(spec, { line: 1, column: 201, text })?.split('\n') ?? [];
  expect(line.length).toBeLessThan(120);
  expect(line.indexOf('HERE')).toBe(caret.indexOf('^'));
});

test('the history and comparisons show the name of a test in place of its encoded id', () => {
  const part = 'Größe / 名前 100%';
  expect(readableCaseId(caseId({ check: 'specs', entry: 'balancer', identity: 'ops', part }))).toBe(`${part} > on the balancer as ops`);
  expect(readableCaseId('node-health/n1/-/-/-/-')).toBe('node-health > on n1');
});

test.each(['text', 'short', 'markdown', 'html'] as const)(
  '%s offers the reproduce command for a failed spec, but not for an unclear one',
  async (format) => {
    const withRecord = (id: string): Assessment => {
      const run = assessed([spreads, version], failing, aFinding({ id }));
      return { ...run, document: { ...run.document, record: 'run.ndjson' } };
    };
    expect(await render(format, withRecord('spec-fails'))).toContain('aisbf-check reproduce');
    expect(await render(format, withRecord('spec-unclear'))).not.toContain('aisbf-check reproduce');
  },
);
