import { expect, test } from 'vitest';
import { answered } from '../../../testing/checks/outcomes.js';
import { partRecord } from '../../../testing/record/part-record.js';
import { aSpec, aStep } from '../../../testing/report/specs.js';
import { http, instead } from '../../../testing/stored/edits.js';
import { healthy } from '../../../testing/stored/records.js';
import { allChecks } from '../../checks/registry.js';
import { specs as specsCheck } from '../../checks/verify/specs/check.js';
import type { Cluster } from '../../cluster-file/cluster.js';
import { caseId } from '../../model/case-id.js';
import type { Action, Spec } from '../../model/spec.js';
import type { RunRecord } from '../../record/events.js';
import { mergeRecords } from '../../record/merge-records.js';
import { recordOf } from '../../record/reader.js';
import { assess } from '../../run/assess.js';
import { cachedAnswerCaseOf } from '../../specs/cached-answer-case.js';
import { exportRecord } from './export-record.js';
import { publicWords } from './public-words.js';

const now = new Date('2026-11-23T00:00:00Z');

/** The word filter would let both of these words pass. */
const PRIVATE = 'replica certificate';

function privateSpec(name: string, action: Action, version: string): Spec {
  const at = { line: 2, column: 3, text: `  # ${PRIVATE}` };
  const expected = { kind: 'json', expression: 'version', matcher: { oneOf: [version, PRIVATE] }, at } as const;
  return aSpec({
    name: `${name} ${PRIVATE}`,
    file: `${PRIVATE}.yaml`,
    tags: [PRIVATE],
    at,
    on: 'nodes',
    steps: [aStep({ action, expect: [expected], at })],
  });
}

const request: Action = {
  kind: 'request',
  method: 'GET',
  path: '/api/Zeppelin',
  query: { note: PRIVATE },
  headers: { 'x-note': PRIVATE },
  body: { kind: 'json', value: { [PRIVATE]: PRIVATE } },
};
const specs = [
  privateSpec('fails on one node', request, '1'),
  privateSpec('fails everywhere', { ...request, path: '/version' }, '3'),
  privateSpec('reads the database', { kind: 'sql', statement: `SELECT '${PRIVATE}'` }, '1'),
];

function runFrom(vantage?: string): RunRecord {
  const waivers = [{ finding: 'spec-fails', culprits: [`spec:fails everywhere ${PRIVATE}`], reason: 'known', expires: '2031-01-01' }];
  const record = partRecord(healthy(), {
    cluster: { specs, waivers },
    checks: [specsCheck],
    ...(vantage === undefined ? {} : { vantage }),
    edits: [
      instead(http(), answered(200, { version: '1' })),
      instead(http({ node: 'aisbf-2', path: '/api/Zeppelin' }), answered(200, { version: '2' })),
    ],
  });
  return { ...record, started: { ...record.started, selection: { spec: specs.map(({ name }) => name) } } };
}

function resultsOf(record: RunRecord) {
  const { view, document } = assess(record, allChecks, { now });
  return {
    cases: view.cases.map(({ test, result }) => [test.node, result.status, result.code]),
    findings: document.findings.map(({ id, waived }) => [id, waived !== null]),
  };
}

test.each([
  ['one run', () => runFrom()],
  ['a merged run', () => mergeRecords([runFrom('home'), runFrom('office')])],
])('the export of %s has the results and findings of its specs, and none of their texts', (_, make) => {
  const record = make();
  const { text, hasSameFindings } = exportRecord(record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now });
  expect(text).not.toMatch(/replica|Zeppelin|x-note/i);
  const events = text.split('\n').flatMap((line) => (line.startsWith('{') ? [JSON.parse(line)] : []));
  expect(resultsOf(record).findings).toEqual([
    ['spec-fails-on-component', false],
    ['spec-fails', true],
  ]);
  expect(resultsOf(recordOf(events))).toEqual(resultsOf(record));
  expect(hasSameFindings).toBe(true);
});

const exportOf = (record: RunRecord): string => exportRecord(record, allChecks, { words: publicWords(), name: 'ticket.ndjson', now }).text;

test('test cases that were left out or cut short lose the name of their spec', () => {
  const { planned = expect.unreachable(), ended = expect.unreachable(), ...record } = runFrom();
  const leftOut = [...planned.cells, cachedAnswerCaseOf(PRIVATE)];
  const text = exportOf({ ...record, planned: { ...planned, leftOut }, ended: { ...ended, cutShort: planned.cells.map(caseId) } });
  expect(text).not.toContain('replica');
  expect(text).toContain('"cutShort":["specs/aisbf-1/ops/-/direct/spec-1"');
});

test('the free texts of a cluster file are removed even if they consist of allowed words', () => {
  const cluster: Partial<Cluster> = {
    routes: [{ id: 'chat', model: 'alpha/chat-model', identities: ['ops'], expect: { status: 200, prompt: PRIVATE, content: PRIVATE } }],
    consistency: [{ id: 'item', request: 'GET /replica', project: 'version || replica', expect: 'equal', value: { [PRIVATE]: PRIVATE } }],
    waivers: [
      { finding: 'node-unreachable', culprits: ['10.0.0.3'], reason: PRIVATE, link: 'https://a.example/replica', expires: '2020-01-01' },
    ],
  };
  const edits = [instead(http({ path: '/replica' }), answered(200, { version: '1' }))];
  const checks = allChecks.filter(({ id }) => id === 'route-matrix' || id === 'consistency');
  expect(exportOf(partRecord(healthy(), { cluster, checks, edits })).match(/.{0,40}(replica|10\.0\.0\.3)/g)).toBeNull();
});

test("a store's error loses its text, which may quote the statement of a spec", () => {
  const record = runFrom();
  const outcome = { kind: 'unanswered', class: 'store-error', message: `syntax error near ${PRIVATE}` } as const;
  const observations = record.observations.map((seen) => (seen.question.kind === 'sql' ? { ...seen, outcome } : seen));
  const text = exportOf({ ...record, observations });
  expect(text).toContain('store-error');
  expect(text).not.toContain('replica');
});
