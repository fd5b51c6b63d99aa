import { expect, test } from 'vitest';
import { labSpec } from '../../topology/lab-spec.js';
import { withProviderTypes } from './provider-types.js';

function typed(fields: { type: string }, kind: string, options = {}) {
  const endpoint = 'http://a.internal/v1';
  const providers = {
    a: { id: 'a', name: 'a', endpoint, api_key_required: true, api_key: 'key', models: [], default_error_cooldown: 300, ...fields },
  };
  const config = { shared: { providers, rotations: {}, autoselects: {} }, byNode: {}, notes: [] };
  const summary = { id: 'a', type: fields.type === 'ollama' ? 'ollama' : 'kilo', host: 'a.internal', endpoint, model: 'm' } as const;
  return withProviderTypes({ ...labSpec({ nodes: 1, ...options }), providers: [summary], config }, kind === 'real' ? 'real' : 'fake');
}

const KEYLESS = { api_key: '', api_key_required: false };
const coderai = (coderai_config: object) => ({ type: 'coderai', coderai_config });

test.each([
  [{ type: 'google' }, 'real'],
  [{ type: 'google', api_key: 'YOUR_GOOGLE_API_KEY' }, 'fake'],
  [{ type: 'codex' }, 'fake'],
  [{ type: 'kilo', api_key: '' }, 'real'],
  [{ type: 'ollama', api_key: '' }, 'fake'],
  [{ type: 'groq' }, 'real'],
  [{ type: 'anthropic' }, 'real'],
  [{ type: 'opnai' }, 'fake'],
  [coderai({}), 'fake'],
  [coderai({ broker_enabled: false, registration_token: 'token' }), 'real'],
])('%j runs as written on %s nodes', (fields, kind) => {
  expect(typed(fields, kind).config).toMatchObject({ standIns: [], shared: { providers: { a: fields } } });
});

test.each([
  [{ type: 'google' }, 'fake', 'codex', 'only released nodes'],
  [{ type: 'claude', ...KEYLESS }, 'real', 'kilo', 'logged in'],
  [{ type: 'claude' }, 'real', 'kilo', 'fixed address'],
  [{ type: 'kiro' }, 'real', 'kilo', 'logged in'],
  [{ type: 'qwen' }, 'real', 'kilo', 'logged in'],
  [{ type: 'qwen', qwen_config: { api_key: 'key' } }, 'real', 'kilo', 'fixed address'],
  [{ type: 'runpod' }, 'real', 'kilo', 'fixed address'],
  [{ type: 'kilo', ...KEYLESS }, 'real', 'kilo', 'logged in'],
  [{ type: 'codex', ...KEYLESS }, 'real', 'codex', 'logged in'],
  [{ type: 'codex', api_key: 'YOUR_OPENAI_API_KEY' }, 'real', 'codex', 'placeholder'],
  [coderai({ broker_mode: true }), 'real', 'kilo', 'worker'],
  [coderai({ registration_token: 'token' }), 'real', 'kilo', 'worker'],
  [coderai({ transport: 'websocket' }), 'real', 'kilo', 'WebSocket'],
  [{ type: 'coderai', endpoint: 'ws://a.internal' }, 'real', 'kilo', 'WebSocket'],
])('%j is a stub on %s nodes, also after a second pass', (fields, kind, type, assumed) => {
  const spec = typed(fields, kind);
  expect(spec.config).toMatchObject({
    standIns: [{ provider: 'a', type: fields.type, assumed: expect.stringContaining(assumed) }],
    shared: { providers: { a: { type, api_key: expect.stringMatching(/./), endpoint: expect.stringMatching(/^http:/) } } },
    notes: [expect.stringContaining(`Provider a (${fields.type}) is a stub`)],
  });
  expect(withProviderTypes(spec, kind === 'real' ? 'real' : 'fake')).toEqual(spec);
});

test.each([
  ['0.99.87', 'fails every chat of each rotation'],
  ['0.100.0', 'each rotation skips it'],
])('the note of a stub says what a missing login does on %s', (release, effect) => {
  expect(typed({ type: 'kiro' }, 'real', { release }).config?.notes).toEqual([expect.stringContaining(effect)]);
});

test('anthropic is a stub where a node would get as far as its fixed address', () => {
  expect(typed({ type: 'anthropic' }, 'fake', { contract: 'playbook' }).config?.standIns).toHaveLength(1);
});

test('only a time-out that an application would see is stated', () => {
  const providers = [{ type: 'ollama' }, coderai({ request_timeout: 5 }), coderai({ request_timeout: 10_800 }), { type: 'kilo' }];
  expect(providers.map((fields) => typed(fields, 'real').providers[0]?.timeoutSeconds)).toEqual([10, 15, undefined, undefined]);
});
