import { expect, test } from 'vitest';
import { context } from '../../testing/checks/context.js';
import type { Observation } from '../model/observation.js';
import type { ProbeRequest } from '../model/probe-request.js';
import type { Check } from './check.js';
import { replay } from './check-driver.js';
import { contextForRepetition, isRepeat, judgeAgain } from './judge-again.js';
import { type Judging, observe } from './judging.js';
import { asNobody, getRequest, toNode } from './probes/http.js';

const ctx = context();

const checkThat = (work: () => Judging<unknown>): Check => ({
  id: 'own',
  title: 'own',
  layer: 'node',
  severity: 'error',
  version: 1,
  notApplicable: () => undefined,
  needs: () => [[]],
  cells: () => [{ check: 'own' }],
  worstCase: () => ({ requests: 1, completions: 0 }),
  *judge() {
    yield* work();
    return { status: 'pass', code: 'ok', reason: '', evidence: [], data: {} };
  },
});

const outcomeOf = (question: ProbeRequest): Observation => ({
  question,
  outcome: { kind: 'answered', answer: { kind: 'http', status: 200, headers: {}, body: '', truncated: false, headersMs: 1 } },
  attempt: 1,
  round: 1,
  at: '',
  atMs: 0,
  durationMs: 1,
});

const request = getRequest(ctx, { to: toNode('n1'), bearer: asNobody, path: '/page' });

test('sends new requests for each repetition, which the check sees under their original keys', () => {
  const sent: ProbeRequest[] = [];
  const seen: string[] = [];
  const check = checkThat(function* () {
    seen.push((yield* observe(request)).question.key);
  });
  for (const nth of [2, 3]) {
    const work = judgeAgain(check, { check: 'own' }, contextForRepetition(ctx, nth), nth);
    const { value } = replay(work, { get: () => undefined, all: () => [] }, (wanted) => {
      sent.push(wanted);
      return outcomeOf(wanted);
    });
    expect(value?.status).toBe('pass');
  }
  expect(seen).toEqual([request.key, request.key]);
  expect(new Set(sent.map(({ key }) => key)).size).toBe(2);
  expect(sent.map(({ key }) => isRepeat(key))).toEqual([true, true]);
  expect(isRepeat(request.key)).toBe(false);
});

test('does not repeat a multi-step probe, a login or a write', () => {
  const series: ProbeRequest = {
    kind: 'bracket',
    key: 'series',
    effect: 'mutates',
    factors: {},
    setup: [],
    before: [],
    stimuli: [request],
    after: [],
    teardown: [],
  };
  const login = { ...request, method: 'POST' as const, form: { username: 'root1', password: { passwordOf: 'root1' } } };
  for (const refused of [series, login, { ...request, effect: 'mutates' as const }]) {
    const sent: ProbeRequest[] = [];
    const check = checkThat(() => observe(refused));
    const { value } = replay(judgeAgain(check, { check: 'own' }, ctx, 2), { get: () => undefined, all: () => [] }, (wanted) => {
      sent.push(wanted);
      return outcomeOf(wanted);
    });
    expect(value).toBeUndefined();
    expect(sent).toEqual([]);
  }
});
