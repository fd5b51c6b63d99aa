import { expect, it } from 'vitest';
import { chat, get, node } from '../../../testing/runner/requests.js';
import type { BracketRequest, Change, ConvergenceRequest, ProbeRequest, SqlRequest, Watcher } from '../../model/probe-request.js';
import { skipIfEffectForbidden } from './permissions.js';

const BASE = { key: 'k', effect: 'read', factors: {} } as const;
const READ = get(node('n1'), '/');
const CHAT = chat(node('n1'), 'direct', ['alpha']);
const POST = get(node('n1'), '/', { method: 'POST', effect: 'mutates' });
const SQL_WRITE: SqlRequest = { ...BASE, kind: 'sql', effect: 'mutates', account: 'write', sql: 'DELETE FROM t', params: [] };
const BRACKET: BracketRequest = { ...BASE, kind: 'bracket', setup: [], before: [], stimuli: [READ], after: [], teardown: [] };
const WATCHER: Watcher = { ask: READ, until: { kind: 'rows', present: true }, meanwhile: { kind: 'rows', present: true } };
const CHANGE: Change = { name: 'c', make: READ, watchers: [WATCHER], withinMs: 1 };
const CONVERGENCE: ConvergenceRequest = { ...BASE, kind: 'convergence', setup: [], changes: [CHANGE], teardown: [], afterwards: [] };

const watching = (watcher: Partial<Watcher>): ConvergenceRequest => ({
  ...CONVERGENCE,
  changes: [{ ...CHANGE, watchers: [{ ...WATCHER, ...watcher }] }],
});

it.each([READ, BRACKET, CONVERGENCE])('a probe of the kind $kind that only reads needs no permission', (request) => {
  expect(skipIfEffectForbidden(request, [])).toBeUndefined();
});

it.each<[string, ProbeRequest]>([
  ['a request', POST],
  ['the setup of a bracket', { ...BRACKET, setup: [SQL_WRITE] }],
  ['the first statement of a bracket', { ...BRACKET, before: [SQL_WRITE] }],
  ['a stimulus', { ...BRACKET, stimuli: [POST] }],
  ['the last statement of a bracket', { ...BRACKET, after: [{ read: SQL_WRITE, until: { kind: 'once' }, withinMs: 1 }] }],
  ['the teardown of a bracket', { ...BRACKET, teardown: [SQL_WRITE] }],
  ['the setup of a change', { ...CONVERGENCE, setup: [POST] }],
  ['a change', { ...CONVERGENCE, changes: [{ ...CHANGE, make: POST }] }],
  ['a reload before a poll', watching({ first: [POST] })],
  ['a poll', watching({ ask: POST })],
  ['the teardown of a change', { ...CONVERGENCE, teardown: [POST] }],
  ['a request after a change', { ...CONVERGENCE, afterwards: [POST] }],
])('a write in %s needs mutates', (_, request) => {
  const detail = 'mutates is not allowed; run with --allow mutates';
  expect(skipIfEffectForbidden(request, ['spends'])).toEqual({ kind: 'withheld', because: 'effect-not-allowed', detail });
  expect(skipIfEffectForbidden(request, ['mutates'])).toBeUndefined();
});

it('names each missing permission once', () => {
  const detail = 'spends and mutates are not allowed; run with --allow spends,mutates';
  expect(skipIfEffectForbidden({ ...BRACKET, stimuli: [CHAT, POST, CHAT] }, [])).toMatchObject({ detail });
});
