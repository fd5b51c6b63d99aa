import { describe, expect, it } from 'vitest';
import { judged } from '../../testing/checks/judged.js';
import { unanswered } from '../../testing/checks/outcomes.js';
import { type Edit, http, instead } from '../../testing/stored/edits.js';
import { healthy } from '../../testing/stored/records.js';
import { contextOf, rerun } from '../../testing/stored/rerun.js';
import { sameInventory } from '../checks/verify/same-inventory/check.js';
import type { Check, CheckContext } from '../engine/check.js';
import { CheckDriver } from '../engine/check-driver.js';
import { judgeCase } from '../engine/judge-case.js';
import { asNobody, toNode } from '../engine/probes/http.js';
import { fail, pass, unknown } from '../engine/results.js';
import { assess } from '../run/assess.js';
import { defineCheck } from './current-check.js';
import { getQuestion } from './deprecated-aliases.js';
import type { EarlierCheck, Seen } from './earlier-check.js';
import { nodeEndpoint, readerOf } from './endpoint.js';
import { settle } from './settle.js';

const page = (ctx: CheckContext, node: string, path: string) => getQuestion(ctx, { to: toNode(node), bearer: asNobody, path });

const base = {
  id: 'own',
  title: 'every node has a front page',
  layer: 'node',
  severity: 'error',
  version: 1,
  notApplicable: () => undefined,
  needs: () => [[]],
  cells: ({ cluster }) => cluster.nodes.map(({ id }) => ({ check: 'own', node: id })),
  asks: ({ node = '' }, ctx) => [page(ctx, node, '/')],
  worstCase: () => ({ requests: 1, completions: 0 }),
  judge({ node = '' }, ctx, seen) {
    const settled = settle(seen, page(ctx, node, '/'));
    return settled.kind === 'verdict' ? settled.verdict : pass(`${settled.http.status}`, [page(ctx, node, '/').key]);
  },
} satisfies EarlierCheck;

const ctx = contextOf();
/** This healthy cluster has no earlier probes, because these tests count the responses that a check has seen. */
const record = { ...healthy(), observations: healthy().observations.map((one) => ({ ...one, round: one.round + 1 })) };
const run = (checks: readonly Check[], edits: readonly Edit[] = []) => rerun({ record, checks, edits });
const down = (node: string): readonly Edit[] => [instead(http({ node }), unanswered('refused'))];
const testCase = { check: 'own', node: 'aisbf-1' };
const codes = (check: EarlierCheck, edits: readonly Edit[] = []) =>
  [...run([defineCheck(check)], edits).results.values()].map(({ status, code }) => `${status} ${code}`);

describe('a legacy check that lists its probes', () => {
  it('is probed and judged', () => {
    expect(codes(base, down('aisbf-2'))).toEqual(['pass ok', 'fail no-answer', 'pass ok']);
  });

  it('can request probes that depend on earlier responses', () => {
    const paths: (string | undefined)[][] = [];
    const rounds = defineCheck({
      ...base,
      asks({ node = '' }, own, seen) {
        const wanted = ['/', '/api/models', '/api/v1/models'].map((path) => page(own, node, path));
        const known = wanted.findIndex(({ key }) => seen.get(key) === undefined);
        if (node === 'aisbf-1') paths.push([...seen.all()].map(({ question }) => (question.kind === 'http' ? question.path : undefined)));
        return known === -1 ? [] : wanted.slice(known, known + 1);
      },
    });
    const { sent } = run([rounds]);
    expect(sent).toHaveLength(9);
    expect(paths.slice(0, 2)).toEqual([[], ['/', '/', '/']]);
  });

  it('is called again after all probes of a phase have responses, and may then request others', () => {
    const chat = { ...page(ctx, 'aisbf-1', '/b'), key: 'a write', effect: 'mutates' as const };
    const reads = ['/', '/api/models'].map((path) => page(ctx, 'aisbf-1', path));
    const counts: number[] = [];
    const check = defineCheck({
      ...base,
      asks(_testCase, _ctx, seen) {
        counts.push(reads.filter(({ key }) => seen.get(key) !== undefined).length);
        return counts.at(-1) === 0 ? [chat, ...reads] : reads;
      },
    });
    const drive = new CheckDriver();
    drive.add(judgeCase(check, testCase, ctx));
    const { seen } = run([defineCheck({ ...base, asks: () => reads })]);
    const only = (key: string): Seen => ({ get: (one) => (one === key ? seen.get(one) : undefined), all: () => [] });
    const threw = (_: unknown, error: unknown): never => {
      throw error;
    };
    expect(drive.advance(only(reads[0]?.key ?? ''), threw)).toEqual([reads[1]]);
    expect(counts).toEqual([0]);
    expect(drive.advance(seen, threw)).toEqual([]);
    expect(new Set(counts.slice(1))).toEqual(new Set([2]));
  });

  it('can evaluate the probes of other checks at the end of the run', () => {
    const silent = defineCheck({
      ...base,
      id: 'silent',
      cells: () => [{ check: 'silent' }],
      asks: () => [],
      judge: (_testCase, _ctx, seen) => (Array.from(seen.all()).length === 3 ? pass('three', []) : unknown('inconclusive', 'too early')),
    });
    expect([...run([silent, defineCheck(base)]).results.values()][0]).toMatchObject({ status: 'pass' });
  });

  it('gets undefined for a probe that a stored record lacks', () => {
    const check = defineCheck({
      ...base,
      judge: (_testCase, _ctx, seen) =>
        seen.get(page(ctx, 'aisbf-1', '/').key) === undefined ? fail('withheld', 'absent') : pass('there', []),
    });
    expect(judged(check, testCase, ctx, { get: () => undefined, all: () => [] })).toMatchObject({ status: 'fail' });
  });

  it('keeps its factors, and keeps its result if computing them throws', () => {
    const { seen } = run([defineCheck(base)]);
    const withFactors = defineCheck({ ...base, factors: () => ({ provider: 'alpha' }) });
    expect(judged(withFactors, testCase, ctx, seen)).toMatchObject({ status: 'pass', factors: { provider: 'alpha' } });
    const broken = defineCheck({
      ...base,
      factors: () => {
        throw new Error('no factors');
      },
    });
    expect(judged(broken, testCase, ctx, seen)).toMatchObject({ status: 'pass' });
  });

  it('is reported by the run if asks throws, and its record is still evaluated from what was sent', () => {
    const broken = defineCheck({
      ...base,
      asks: () => {
        throw new Error('no list');
      },
    });
    const errors: unknown[] = [];
    const drive = new CheckDriver();
    drive.add(judgeCase(broken, testCase, ctx));
    drive.advance({ get: () => undefined, all: () => [] }, (_, error) => errors.push(error));
    expect(errors).toEqual([new Error('no list')]);
    expect(judged(broken, testCase, ctx, run([defineCheck(base)]).seen)).toMatchObject({ status: 'pass' });
  });
});

describe('defineCheck', () => {
  it('leaves the functions of a check callable as they were written', () => {
    const check = defineCheck(base);
    const { seen } = run([check]);
    expect(check.asks(testCase, ctx)).toEqual([page(ctx, 'aisbf-1', '/')]);
    expect(check.judge(testCase, ctx, seen)).toMatchObject({ status: 'pass', code: 'ok' });
  });

  it('accepts a check whose methods are defined in a class', () => {
    class Own implements EarlierCheck {
      readonly id = 'own';
      readonly title = base.title;
      readonly layer = 'node';
      readonly severity = 'error';
      readonly version = 1;
      readonly notApplicable = base.notApplicable;
      readonly needs = base.needs;
      readonly cells = base.cells;
      readonly worstCase = base.worstCase;
      asks = base.asks;
      judge(...words: Parameters<typeof base.judge>) {
        return base.judge(...words);
      }
    }
    expect(codes(new Own())).toEqual(['pass ok', 'pass ok', 'pass ok']);
  });
});

it('assess accepts a legacy check that was not passed to defineCheck', () => {
  const { seen } = run([defineCheck(base)]);
  const started = {
    type: 'run-started',
    record: 1,
    tool: '',
    at: '',
    seed: ctx.seed,
    cluster: ctx.cluster,
    checks: [{ id: 'own', version: 1 }],
  } as const;
  const planned = { type: 'planned', cells: [testCase], notApplicable: [], worstCase: { requests: 1, completions: 0 } } as const;
  const { view } = assess({ started, planned, observations: [...seen.all()] }, [base], { now: new Date(0) });
  expect(view.cells.map(({ verdict }) => verdict.status)).toEqual(['pass']);
});

describe('the state of a read in a legacy check', () => {
  const { seen } = run([sameInventory]);

  it('is pending with the probes that are missing, then known with its evidence', () => {
    const nothing: Seen = { get: () => undefined, all: () => [] };
    expect(nodeEndpoint(ctx, nothing, 'aisbf-1', 'rotations')).toMatchObject({ kind: 'pending', ask: [{ path: '/health' }] });
    expect(nodeEndpoint(ctx, seen, 'aisbf-1', 'rotations')).toMatchObject({
      kind: 'known',
      evidence: [expect.stringContaining('/api/rotations')],
    });
    expect(readerOf(ctx, seen, 'aisbf-1', 'rotations')).toEqual({ kind: 'known', value: { kind: 'identity', id: 'ops' }, evidence: [] });
  });

  it('is lost, with the result for the test case, if the read fails', () => {
    const state = nodeEndpoint(ctx, run([sameInventory], down('aisbf-1')).seen, 'aisbf-1', 'rotations');
    expect(state).toMatchObject({ kind: 'lost', verdict: { status: 'fail', code: 'no-answer' } });
  });
});
