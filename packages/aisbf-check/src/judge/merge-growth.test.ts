import { expect, test } from 'vitest';
import { viewOf } from '../../testing/report/a-view.js';
import { pass } from '../engine/results.js';
import { caseId } from '../model/case-id.js';
import type { Observation } from '../model/observation.js';
import type { RunRecord } from '../record/events.js';
import { mergeRecords } from '../record/merge-records.js';
import { mergedView } from './merged-view.js';
import type { JudgedCase, RunView } from './run-view.js';

const SHARDS = 20;
const ROUTES = 20;

/** Counts the reads of test cases and responses. */
interface Looked {
  times: number;
}

/** Builds one shard of a run: every 20th route, and a listing of each node that all shards read. */
function shardView(nodes: number, index: number, looked: Looked): RunView {
  const base = viewOf([]);
  const observations = Array.from({ length: nodes }, (_, node): Observation => {
    const question = {
      kind: 'http',
      key: `GET /api/models n${node}`,
      effect: 'read',
      factors: {},
      to: { kind: 'node', id: `n${node}` },
      bearer: { kind: 'none' },
      method: 'GET',
      path: '/api/models',
    } as const;
    const answer = { kind: 'http', status: 200, headers: {}, body: `said to shard ${index}`, truncated: false, headersMs: index } as const;
    const own = { question, attempt: 1, round: 1, at: base.record.started.at, atMs: 0, durationMs: 1 };
    return {
      ...own,
      get outcome() {
        looked.times += 1;
        return { kind: 'answered' as const, answer };
      },
    };
  });
  const cases = Array.from({ length: nodes }, (_, node): JudgedCase => {
    const testCase = { check: 'route-matrix', node: `n${node}`, identity: 'ann', route: `r${index}`, entry: 'direct' as const };
    const result = { ...pass('the chat completed', []), evidence: [`GET /api/models n${node}`] };
    return {
      id: caseId(testCase),
      factors: {},
      result,
      get test() {
        looked.times += 1;
        return testCase;
      },
    };
  });
  const places = Array.from({ length: nodes }, (_, node) => node * ROUTES + index - 1);
  const record: RunRecord = {
    ...base.record,
    started: { ...base.record.started, shard: { index, of: SHARDS, run: 's' } },
    planned: {
      type: 'planned',
      cells: cases.map(({ test }) => test),
      notApplicable: [],
      worstCase: { requests: 1, completions: 0 },
      share: { places, of: nodes * ROUTES },
    },
    observations,
  };
  const byKey = new Map(observations.map((one) => [one.question.key, one]));
  return { ...base, record, cases, responses: { get: (key) => byKey.get(key), all: () => byKey.values() } };
}

test('twice the nodes take no more than twice the work to merge 20 shards, and all keep their order and evidence', () => {
  const work = (nodes: number): number => {
    const looked: Looked = { times: 0 };
    const views = Array.from({ length: SHARDS }, (_, at) => shardView(nodes, at + 1, looked));
    looked.times = 0;
    const record = mergeRecords(views.map((view) => view.record));
    if (record.merged === undefined) throw new Error('not merged');
    const { cases, responses } = mergedView(record, record.merged, views);
    const { times } = looked;
    expect(cases.slice(0, ROUTES).map(({ test }) => `${test.node} ${test.route}`)).toEqual(
      Array.from({ length: ROUTES }, (_, at) => `n0 r${at + 1}`),
    );
    // Each shard got a different response to the same probe.
    const said = cases.slice(0, ROUTES).map(({ result }) => JSON.stringify(responses.get(result.evidence[0] ?? '')?.outcome));
    expect(said.map((text) => /said to shard (\d+)/.exec(text)?.[1])).toEqual(Array.from({ length: ROUTES }, (_, at) => String(at + 1)));
    return times;
  };
  const [once, twice] = [work(50), work(100)];
  expect(once).toBeGreaterThan(0);
  expect(twice).toBeLessThanOrEqual(once * 2.1);
});
