import { expect, test } from 'vitest';
import type { Observation } from '../model/observation.js';
import type { HttpRequest } from '../model/probe-request.js';
import { cacheHitOf } from './answer-age.js';
import { interpretResponse } from './reading.js';

const NOW_S = 1_800_000_000;
const HOUR_S = 3600;

const CHAT: HttpRequest = {
  kind: 'http',
  key: 'chat',
  effect: 'spends',
  factors: {},
  to: { kind: 'node', id: 'n1' },
  bearer: { kind: 'identity', id: 'ops' },
  method: 'POST',
  path: '/api/v1/chat/completions',
  chat: { kind: 'autoselect', providers: ['alpha'] },
};

function observed(json: object, { status = 200, nodeClockS = NOW_S, tookMs = 20 } = {}): Observation {
  const headers = { 'content-type': 'application/json', date: new Date(nodeClockS * 1000).toUTCString() };
  const answer = { kind: 'http', status, headers, body: JSON.stringify(json), headersMs: tookMs, truncated: false } as const;
  const at = new Date(NOW_S * 1000).toISOString();
  return { question: CHAT, outcome: { kind: 'answered', answer }, at, atMs: 0, durationMs: tookMs, attempt: 1, round: 1 };
}

const reply = (created?: number, content = 'Hello') => ({
  id: 'chat-1',
  object: 'chat.completion',
  created,
  model: 'm',
  choices: [{ index: 0, message: { role: 'assistant', content }, finish_reason: 'stop' }],
});

const rotationError = (created: number) => ({
  ...reply(created, "All providers in rotation 'r' failed after 5 attempts. Details:\n• alpha: Available (failures: 2)"),
  id: `error-r-${created}`,
  aisbf_error: true,
  rotation_id: 'r',
  attempted_count: 1,
  error_details: [],
});

const PROVIDER_ERROR = { error: { code: 502, message: 'overloaded' } };
const MINUTE_OLD = { ageMs: expect.closeTo(60_000, -3) };

test.each<[string, Observation, number, object | undefined]>([
  ['an old reply', observed(reply(NOW_S - 60)), 0, MINUTE_OLD],
  ['a new reply', observed(reply(NOW_S)), 0, undefined],
  ['a new reply of a provider whose clock is behind', observed(reply(NOW_S - HOUR_S)), HOUR_S, undefined],
  ['a reply without a time', observed(reply()), 0, {}],
  ["a rotation's old error", observed(rotationError(NOW_S - 60)), 0, MINUTE_OLD],
  ["a rotation's old error, while the provider's clock is behind", observed(rotationError(NOW_S - 60)), HOUR_S, MINUTE_OLD],
  ["a rotation's new error", observed(rotationError(NOW_S)), 0, undefined],
  ["a rotation's new error that took long", observed(rotationError(NOW_S), { nodeClockS: NOW_S + 5, tookMs: 5000 }), 0, undefined],
  ['a new error of a node whose clock is behind', observed(rotationError(NOW_S - HOUR_S), { nodeClockS: NOW_S - HOUR_S }), 0, undefined],
  ["a rotation's error with the status 429", observed(rotationError(NOW_S - 60), { status: 429 }), 0, undefined],
  ["a provider's error with the status 200", observed(PROVIDER_ERROR), 0, {}],
  ["a provider's error with the status 500", observed({ detail: 'Error code: 502' }, { status: 500 }), 0, undefined],
])('whether %s came from the cache', (_, observation, providerLagS, hit) => {
  expect(cacheHitOf(observation, [observed(reply(NOW_S - providerLagS))])).toEqual(hit);
});

test.each([
  ['a cached error', { markedChat: 'marked' }, NOW_S - 60, undefined],
  ['a new error despite a cache entry', { markedChat: 'marked' }, NOW_S, ['alpha']],
  ['the error of a chat without a cache entry', {}, NOW_S - 60, ['alpha']],
])('which providers %s counts against', (_, step, created, providers) => {
  const { code, reachedProvider, failedProviders } = interpretResponse({ ...CHAT, step }, observed(rotationError(created)).outcome).meaning;
  expect([code, reachedProvider, failedProviders]).toEqual(['all-providers-failed', providers !== undefined, providers]);
});
