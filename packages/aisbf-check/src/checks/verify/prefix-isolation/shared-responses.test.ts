import { expect, test } from 'vitest';
import { answered } from '../../../../testing/checks/outcomes.js';
import { chatAnswer } from '../../../../testing/specs/simulate.js';
import { diagnosedRerun } from '../../../../testing/stored/diagnosed.js';
import { type Edit, http, instead } from '../../../../testing/stored/edits.js';
import { rerun } from '../../../../testing/stored/rerun.js';
import { rewritten } from '../../../../testing/stored/store-responses.js';
import { destinationName, digest } from '../../../model/key.js';
import type { Outcome } from '../../../model/observation.js';
import type { HttpRequest } from '../../../model/probe-request.js';
import { prefixIsolation } from './check.js';

const MISSING: Outcome = { kind: 'answered', answer: { kind: 'redis', ttl: -2, keys: [] } };

const notInRedis: readonly Edit[] = [
  rewritten(
    ({ kind }) => kind === 'bracket',
    (response) =>
      response.kind === 'bracket'
        ? { ...response, after: response.after.map((read) => ({ ...read, outcome: MISSING, satisfied: false })) }
        : undefined,
  ),
  instead((request) => request.kind === 'redis' && request.op.name === 'scan' && request.op.pattern.includes('|msgs:'), MISSING),
];

type IdOf = (request: HttpRequest) => string;

const byPrompt: IdOf = ({ body }) => `chatcmpl-${digest([body], 10)}`;
const byRequest: IdOf = ({ key }) => `chatcmpl-${digest([key], 10)}`;
const isRepetition = ({ to, chat }: HttpRequest): boolean => to.kind === 'node' && chat?.variant?.endsWith('prompt of staging') === true;

/** Every provider replies "ok", so only the completion ids differ. */
const completions = (idOf: IdOf): Edit =>
  instead(http({ chat: true }), ({ question, outcome }) => (question.kind === 'http' ? chatAnswer('ok', { id: idOf(question) }) : outcome));

function run(idOf: IdOf, ...more: readonly Edit[]) {
  const { results, sent } = rerun({ checks: [prefixIsolation], edits: [...notInRedis, completions(idOf), ...more] });
  const repeatedOn = sent.flatMap((request) => (request.kind === 'http' && isRepetition(request) ? destinationName(request.to) : []));
  return { result: results.get('prefix-isolation/-/-/-/-/staging'), repeatedOn };
}

const NODES = ['aisbf-1', 'aisbf-2', 'aisbf-3'];

test('fails if our nodes return the completions of the neighbour', () => {
  expect(run(byPrompt).result).toMatchObject({ status: 'fail', code: 'shares-response-cache', data: { readers: NODES } });
});

test('the finding names the neighbour, and advises a cache of its own', () => {
  expect(diagnosedRerun({ checks: [prefixIsolation], edits: [...notInRedis, completions(byPrompt)] }).findings).toMatchObject([
    {
      id: 'prefix-shared-with-environment',
      title: 'Environment staging shares a response cache with this cluster',
      firstCheck: expect.stringContaining('sqlite_path'),
      symptom: 'stale-or-cross-environment-cache',
      culprits: [{ factor: 'environment', level: 'staging' }],
    },
  ]);
});

test('fails if only one node shares the cache', () => {
  const { result } = run((request) => (request.to.kind === 'node' && request.to.id !== 'aisbf-3' ? byRequest : byPrompt)(request));
  expect(result).toMatchObject({ code: 'shares-response-cache', data: { readers: ['aisbf-3'] } });
});

test('separate caches with equal texts pass, with one chat on each node', () => {
  expect(run(byRequest)).toMatchObject({ result: { status: 'pass' }, repeatedOn: NODES });
});

test('an id that repeats once, as one made from the clock can, passes', () => {
  expect(run((request) => (request.chat?.variant?.startsWith('second') ? byRequest(request) : 'ollama-m-1')).result?.status).toBe('pass');
});

test('a provider with only one id proves nothing', () => {
  expect(run(() => 'chatcmpl-0').result).toMatchObject({ status: 'not-evaluated', data: { declare: 'neighbours' } });
});

test('a model that our nodes do not list gets no chat', () => {
  const noModels = instead(http({ path: '/api/models' }), answered(200, { object: 'list', data: [] }));
  expect(run(byPrompt, noModels)).toMatchObject({ result: { status: 'pass' }, repeatedOn: [] });
});

test('a chat that fails on our nodes is not repeated, and is no pass', () => {
  const failing = instead((request) => request.kind === 'http' && isRepetition(request), answered(500, { detail: 'Error code: 500' }));
  expect(run(byPrompt, failing)).toMatchObject({ result: { status: 'not-evaluated' }, repeatedOn: NODES });
});

test('a neighbour whose response is in our Redis costs no chat on our nodes', () => {
  expect(rerun({ checks: [prefixIsolation] }).sent.filter((request) => request.kind === 'http' && isRepetition(request))).toEqual([]);
});
