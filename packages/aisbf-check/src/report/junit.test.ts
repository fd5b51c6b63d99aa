import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { expect, test } from 'vitest';
import { z } from 'zod';
import { aCheck, aFinding, CANARY, httpRequest, judged, observed, viewOf } from '../../testing/report/a-view.js';
import { buildDocument } from './build-document.js';
import { renderJUnit } from './junit.js';

const message = z.object({ message: z.string(), type: z.string().optional(), '#text': z.string().optional() });
const testCase = z.object({
  name: z.string(),
  classname: z.string(),
  failure: message.optional(),
  error: message.optional(),
  skipped: message.optional(),
  'system-out': z.string().optional(),
});
const property = z.object({ name: z.string(), value: z.string() });
const suite = z.object({
  name: z.string(),
  tests: z.string(),
  properties: z.object({ property: z.array(property) }),
  testcase: z.array(testCase).default([]),
});
const report = z.object({
  testsuites: z.object({ tests: z.string(), failures: z.string(), errors: z.string(), skipped: z.string(), testsuite: z.array(suite) }),
});

const parse = (xml: string) => {
  expect(XMLValidator.validate(xml)).toBe(true);
  const isArray = (name: string) => ['testsuite', 'testcase', 'property'].includes(name);
  return report.parse(new XMLParser({ ignoreAttributes: false, attributeNamePrefix: '', isArray }).parse(xml)).testsuites;
};

const cases = [
  judged({ check: 'node-health', node: 'n1' }, 'pass', 'fine'),
  judged({ check: 'node-health', node: 'n2' }, 'fail', 'said "<no>" & \u0000 hung up', ['http/n2']),
  judged({ check: 'shared-cache', node: 'n1', part: 'read' }, 'unknown', 'no telling'),
  judged({ check: 'shared-cache', node: 'n2', part: 'read' }, 'not-evaluated', 'needs --allow "spends"'),
  judged({ check: 'shared-cache', node: 'n1', part: 'other' }, 'not-applicable', 'no such thing'),
];
const view = viewOf(cases, [observed(httpRequest('n2'))]);
const document = buildDocument(
  view,
  {
    findings: [aFinding(), aFinding({ title: 'n1 is slow', waived: { reason: 'old disk', link: 'http://t/1', expires: '2030-01-01' } })],
    explained: new Set(),
  },
  { checks: [aCheck('node-health'), aCheck('shared-cache')], record: null },
);
const xml = renderJUnit({ view, document, causes: new Map() });

test('each test case is named by its id, in the suite of its check', () => {
  const [, ...suites] = parse(xml).testsuite;
  const names = suites.flatMap((one) => one.testcase.map(({ classname, name }) => `${classname} ${name}`));
  expect(names).toEqual(cases.slice(0, 4).map(({ test, id }) => `${test.check} ${id}`));
  expect(parse(xml)).toMatchObject({ tests: '6', failures: '2', errors: '1', skipped: '2' });
});

test('fail is a failure, unknown an error, not-evaluated a skip, each with its reason', () => {
  const [passed, failed, unknown, skipped] = parse(xml)
    .testsuite.slice(1)
    .flatMap((one) => one.testcase);
  expect(passed).not.toHaveProperty('failure');
  expect(failed?.failure).toEqual({
    message: expect.stringMatching(/^said "<no>" & .*hung up$/),
    type: 'no-answer',
    '#text': expect.stringMatching(/^said "<no>" & .*hung up$/),
  });
  expect(failed?.['system-out']).toContain('Authorization: Bearer $OPS_TOKEN');
  expect(unknown?.error).toEqual({ message: 'no telling', type: 'inconclusive', '#text': 'no telling' });
  expect(skipped?.skipped).toEqual({ message: 'needs --allow "spends"', '#text': 'needs --allow "spends"' });
});

test('each finding is a failed test case of the first suite, a waived one is skipped with the reason', () => {
  const [findings] = parse(xml).testsuite;
  const [cause, waived] = findings?.testcase ?? [];
  expect(findings?.name).toBe('findings');
  expect(cause).toMatchObject({
    classname: 'node-down',
    name: 'n2 does not answer',
    failure: { message: 'n2 does not answer', type: 'node-down' },
  });
  const text = cause?.failure?.['#text']?.replace(/\s+/g, ' ');
  for (const said of ['2 tests fail on n2', 'first check Look whether the process runs on n2.', 'next aisbf-check diagnose --node n2'])
    expect(text).toContain(said);
  expect(waived).toMatchObject({ name: 'n1 is slow', skipped: { message: 'waived until 2030-01-01: old disk (http://t/1)' } });
  expect(waived).not.toHaveProperty('failure');
});

test('the suite of findings has only the verdict and the exit code as properties', () => {
  const [findings] = parse(xml).testsuite;
  expect(findings?.properties.property.map(({ name }) => name)).toEqual(['verdict', 'exitCode']);
});

test('a check that is not applicable is reported with its reason', () => {
  const [, ...others] = parse(xml).testsuite;
  expect(others.find(({ name }) => name === 'not-here')?.properties.property).toContainEqual({
    name: 'reason',
    value: 'no subject is declared',
  });
});

test('holds no secret', () => {
  expect(xml).not.toContain(CANARY);
});

test('GitLab, which shows the text of an element or else its attributes as a hash, shows every reason', () => {
  const results = parse(xml).testsuite.flatMap(({ testcase }) => testcase.flatMap((one) => one.failure ?? one.error ?? one.skipped ?? []));
  const reasons = ['n2 does not answer', 'old disk', 'hung up', 'no telling', 'needs --allow'];
  expect(results.map((element) => element['#text'] ?? element)).toEqual(reasons.map((reason) => expect.stringContaining(reason)));
});
