import { describe, expect, it } from 'vitest';
import { judged, viewOf } from '../../testing/report/a-view.js';
import { stored } from '../../testing/stored/records.js';
import { rerun } from '../../testing/stored/rerun.js';
import { allChecks } from '../checks/registry.js';
import { contractOf } from '../contracts/registry.js';
import type { Check } from '../engine/check.js';
import { observe, observeAll } from '../engine/judging.js';
import { sharedAcrossCases } from '../engine/shared.js';
import type { Observation } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import type { RunRecord } from '../record/events.js';
import { judgeRecord } from './judge.js';

const requestOf = (node: string): HttpRequest => ({
  kind: 'http',
  key: `health of ${node}`,
  effect: 'read',
  factors: { node },
  to: { kind: 'node', id: node },
  bearer: { kind: 'none' },
  method: 'GET',
  path: '/health',
});

const answered = (node: string, status: number, attempt = 1): Observation => ({
  question: requestOf(node),
  outcome: { kind: 'answered', answer: { kind: 'http', status, headers: {}, body: '', truncated: false, headersMs: 1 } },
  attempt,
  round: 1,
  at: '',
  atMs: 0,
  durationMs: 1,
});

const health: Check = {
  id: 'node-health',
  title: 'every node answers',
  layer: 'node',
  severity: 'error',
  version: 1,
  notApplicable: () => undefined,
  needs: () => [[]],
  cells: () => [],
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge({ node = '' }) {
    const { outcome, question: request } = yield* observe(requestOf(node));
    const ok = outcome.kind === 'answered' && outcome.answer.kind === 'http' && outcome.answer.status === 200;
    const result = { status: ok ? 'pass' : 'fail', code: ok ? 'ok' : 'unexpected-status', reason: '', data: {} } as const;
    return { ...result, evidence: [request.key], factors: { provider: `of ${node}` } };
  },
};

const nodes = ['north', 'south', 'east'];
const cases = nodes.map((node) => ({ check: 'node-health', node }));
const contract = contractOf('aisbf-0.99', '0.99.87');
const recordOf = (observations: readonly Observation[]): RunRecord =>
  viewOf(
    cases.map((testCase) => judged(testCase, 'pass', '')),
    observations,
  ).record;
const judge = (record: RunRecord, checks: readonly Check[] = [health]) => judgeRecord(record, checks, () => contract);
const results = (record: RunRecord, checks?: readonly Check[]) =>
  judge(record, checks).cases.map((judged) => [judged.result.status, judged.result.code]);

const whole = recordOf([answered('north', 200), answered('south', 500), answered('east', 200)]);
const { ended: _, ...killed } = recordOf([answered('north', 200), answered('south', 500)]);

describe('judging a record', () => {
  it('judges each planned test case with its check', () => {
    expect(results(whole)).toEqual([
      ['pass', 'ok'],
      ['fail', 'unexpected-status'],
      ['pass', 'ok'],
    ]);
  });

  it('gives test cases an id and adds the factors that the check reports', () => {
    expect(judge(whole).cases[0]).toMatchObject({ id: 'node-health/north/-/-/-/-', factors: { node: 'north', provider: 'of north' } });
  });

  it('uses the contract that the run was recorded with', () => {
    const sent: string[] = [];
    const decided = { type: 'contract-decided', contract: 'playbook', release: '1.2.3', quirks: [], why: '' } as const;
    judgeRecord({ ...whole, decided }, [health], (id, release) => {
      sent.push(id, release);
      return contract;
    });
    expect(sent).toEqual(['playbook', '1.2.3']);
  });

  it('takes the last attempt', () => {
    const record = { ...whole, observations: [answered('north', 500), answered('north', 200, 2)] };
    expect(results(record)[0]).toEqual(['pass', 'ok']);
  });

  it('gives unknown, not a crash, where a check throws', () => {
    const throwing: Check = {
      ...health,
      judge: () => {
        throw new Error('lost');
      },
    };
    expect(results(whole, [throwing])).toEqual(cases.map(() => ['unknown', 'inconclusive']));
    expect(judge(whole, [throwing]).cases[0]?.result.reason).toContain('lost');
  });

  it('gives unknown for a check that this version does not have', () => {
    expect(results(whole, [])).toEqual(cases.map(() => ['unknown', 'inconclusive']));
  });

  it('marks test cases without responses in a killed run as not evaluated, and keeps the other results', () => {
    expect(results(killed)).toEqual([
      ['pass', 'ok'],
      ['fail', 'unexpected-status'],
      ['not-evaluated', 'withheld'],
    ]);
    expect(judge(killed).cases[2]?.result.data).toEqual({ because: 'interrupted' });
    expect(judge(killed).cases[2]?.factors).toEqual({ node: 'east', provider: 'of east' });
  });

  it('marks every test case of a killed run as not evaluated if it needs a missing shared probe', () => {
    const all = sharedAcrossCases(
      () => '',
      (_ctx, _: undefined) => observeAll(nodes.map(requestOf)),
    );
    const comparing: Check = {
      ...health,
      *judge(_test, ctx) {
        const seen = yield* all(ctx, undefined);
        return { status: 'pass', code: 'ok', reason: `${seen.length} nodes agree`, evidence: [], data: {} };
      },
    };
    expect(results(whole, [comparing])).toEqual(cases.map(() => ['pass', 'ok']));
    expect(results(killed, [comparing])).toEqual(cases.map(() => ['not-evaluated', 'withheld']));
  });

  it('does not evaluate a test case across all nodes if one node was never probed', () => {
    const all = sharedAcrossCases(
      () => '',
      () => observeAll(nodes.map(requestOf)),
    );
    const agreement: Check = {
      ...health,
      *judge(_test, ctx) {
        const observations = yield* all(ctx, undefined);
        const count = observations.filter(({ outcome }) => outcome.kind === 'answered').length;
        return { status: 'unknown', code: 'inconclusive', reason: `${count} nodes respond`, evidence: [], data: {} };
      },
    };
    const { cases: testCases } = judge(killed, [agreement]);
    expect(testCases.map(({ result }) => result.reason)).toEqual(cases.map(() => 'the run ended before 1 of its probes were sent'));
  });

  it('keeps the factors of test cases that were not evaluated', () => {
    expect(judge(killed).cases[2]?.factors).toEqual({ node: 'east', provider: 'of east' });
  });

  it('treats an interrupted run like a killed one', () => {
    const ended = { type: 'run-ended', at: '', durationMs: 1, spent: { requests: 2, completions: 0 }, interrupted: 'SIGINT' } as const;
    expect(results({ ...killed, ended })[2]).toEqual(['not-evaluated', 'withheld']);
  });

  it('has no test cases if the run ended before it was planned', () => {
    const { planned: __, ...unplanned } = killed;
    expect(judge(unplanned).cases).toEqual([]);
  });
});

describe('judging the record of a run', () => {
  it.each(['healthy-lab', 'node-down@aisbf-2', 'node-on-other-database@aisbf-2', 'balancer-keeps-stale-connections', 'redis-down'])(
    '%s: gives the results that the run had',
    (name) => {
      const { record, results } = rerun({ record: stored(name) });
      // Results that a record holds would be taken as they are.
      expect(record.judged ?? []).toEqual([]);
      const replayed = judgeRecord(record, allChecks, contractOf).cases;
      expect(Object.fromEntries(replayed.map(({ id, result }) => [id, result]))).toEqual(Object.fromEntries(results));
    },
  );
});
