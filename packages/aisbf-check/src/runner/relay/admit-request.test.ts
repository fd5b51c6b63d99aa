import { expect, test } from 'vitest';
import { specCluster } from '../../../testing/specs/spec-cluster.js';
import type { Spec } from '../../model/spec.js';
import { requestParts } from '../../specs/send/http-request.js';
import { admitRequest } from './admit-request.js';

const COMMAND: Spec = {
  ...{ name: 'your tests (pytest)', file: 'command', at: { line: 1, column: 1, text: '' }, identities: ['ops'], on: 'all' },
  ...{ steps: [], cleanup: [], tags: [], severity: 'error', isCommand: true },
};

function admit(line: string, body = '{}', headers = {}) {
  const [method = '', url = ''] = line.split(' ');
  return admitRequest({ method, url, headers, body }, COMMAND, specCluster);
}

function specOf(body: object, headers = {}): Spec {
  const admission = admit('POST /api/v1/chat/completions', JSON.stringify(body), headers);
  if (admission.kind !== 'relayed') throw new Error('The chat was not relayed.');
  return admission.spec;
}

test.for([
  ['POST /api/u/shop/chat/completions?api-version=1', 'relayed'],
  ['POST /v1/chat/completions', 'relayed'],
  ['POST /api/u/shop/embeddings', 'relayed'],
  ['GET /api/u/shop/models', 'relayed'],
  ['GET /api/v1/models/alpha/m', 'relayed'],
  ['POST /api/u/shop/responses', 'unserved'],
  ['POST /v1/embeddings', 'unserved'],
  ['GET /api/u/shop/v1/models', 'unserved'],
  ['POST /api/u/shop/images/generations', 'refused'],
  ['POST /api/u/shop/chat/completions/../../files', 'refused'],
  ['GET /dashboard/login', 'refused'],
  ['DELETE /api/u/shop/anything', 'refused'],
] as const)('%s is %s', ([line, kind]) => expect(admit(line).kind).toBe(kind));

test.for(['{"model":', '[]', ''])('a chat with the body %j is refused', (body) => {
  expect(admit('POST /api/v1/chat/completions', body).kind).toBe('refused');
});

test('the target gets the body and the headers of the command, but not its credentials', () => {
  const body = { messages: [{ content: 'Dear {{name}}' }], metadata: { '{{node}}': '{{unique}}' } };
  const action = specOf(body, { authorization: 'Bearer relay-1', host: '127.0.0.1', 'x-team': 'shop' }).steps[0]?.action;
  const parts = action?.kind === 'request' && requestParts(action, { lbraces: '{{', node: 'n1' });
  expect(parts).toEqual({ method: 'POST', path: '/api/v1/chat/completions', body, headers: { 'x-team': 'shop' } });
});

test('a retry has the name of its first try, and another body has another', () => {
  const { name } = specOf({ model: 'a' }, { 'x-retry-count': '0' });
  expect(specOf({ model: 'a' }, { 'x-retry-count': '1' }).name).toBe(name);
  expect(specOf({ model: 'b' }).name).not.toBe(name);
});
