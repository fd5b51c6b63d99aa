import { expect, test } from 'vitest';
import type { Observation } from '../model/observation.js';
import type { Destination, HttpRequest } from '../model/probe-request.js';
import { withProviders404 } from './provider-not-found.js';
import { interpretResponse } from './reading.js';

const NODE: Destination = { kind: 'node', id: 'n1' };
const BALANCER: Destination = { kind: 'balancer' };

function observed(to: Destination, path: string, status: number, json: object, fields: Partial<HttpRequest> = {}): Observation {
  const headers = { 'content-type': 'application/json' };
  return {
    question: { kind: 'http', key: path, effect: 'read', factors: {}, to, bearer: { kind: 'none' }, method: 'GET', path, ...fields },
    outcome: { kind: 'answered', answer: { kind: 'http', status, headers, body: JSON.stringify(json), truncated: false, headersMs: 1 } },
    attempt: 1,
    round: 0,
    at: '2027-01-01T00:00:00.000Z',
    atMs: 0,
    durationMs: 1,
  };
}

const root = (...providers: string[]) =>
  observed(NODE, '/', 200, { message: 'AI Proxy Server is running', providers, rotations: [], autoselect: [] });
const version = (release: string) => observed(NODE, '/version', 200, { version: release });

function notFound(to: Destination, earlier: readonly Observation[], path = '/api/v1/chat/completions'): Observation {
  const fields = { method: 'POST', factors: { provider: 'main' }, chat: { kind: 'direct', providers: ['main'] } } as const;
  const chat = observed(to, path, 404, { detail: 'Not found' }, fields);
  return { ...chat, outcome: withProviders404(chat.question, chat.outcome, earlier) };
}

const LISTED = [root('main'), version('0.100.0')];

test.each([
  ['a node that lists the provider', notFound(NODE, LISTED), 'provider'],
  ['a node of an unknown release that lists it', notFound(NODE, [root('main')]), 'provider'],
  ['the balancer, after that of a node', notFound(BALANCER, [notFound(NODE, LISTED)]), 'provider'],
  ['a node that does not list the provider', notFound(NODE, [root('spare'), version('0.100.0')]), 'node'],
  ['a node that passes on no status', notFound(NODE, [root('main'), version('0.99.87')]), 'node'],
  ['a path that no node serves', notFound(NODE, LISTED, '/chat'), 'node'],
  ['the balancer alone', notFound(BALANCER, LISTED), 'node'],
])('the author of a 404 from %s', (_name, { question, outcome }, author) => {
  const code = author === 'provider' ? 'upstream-failed' : 'provider-unknown';
  expect(interpretResponse(question, outcome)).toMatchObject({ author, meaning: { code } });
});
