import { expect, test } from 'vitest';
import { answered } from '../../testing/checks/outcomes.js';
import { type Script, type Settings, simulate } from '../../testing/specs/simulate.js';

/** Only alpha and the coderai provider gamma have `api_key_required` off. On n3, alpha has it on. */
const nodes: Script = ({ path }, target) => {
  const types = { alpha: 'kilo', beta: 'kilo', gamma: 'coderai' };
  const providers = Object.fromEntries(Object.entries(types).map(([id, type]) => [id, { type, endpoint: null }]));
  if (path === '/api/v1/providers') return answered(200, { providers });
  const settings = { alpha: { api_key_required: target === 'n3' }, beta: { api_key_required: true }, gamma: { api_key_required: false } };
  return path === '/mcp/tools/call' ? answered(200, { result: { providers: settings } }) : undefined;
};

const post = (path: string, fields: string, as = 'ops') => `as: ${as}, request: POST /api/${path}, json: { ${fields} }`;
const EMBEDDINGS = post('u/root1/embeddings', 'model: beta/e', 'root1');
const KEYLESS = post('u/root1/embeddings', 'model: alpha/e', 'root1');
const PLAIN_HTTP: Settings = { cluster: { nodes: [{ id: 'n1', url: 'http://n1' }] } };

test.each<[string, Settings?]>([
  [EMBEDDINGS],
  [post('v1/moderations', 'model: beta/m')],
  [post('v1/moderations', 'model: gamma/m')],
  [post('v1/moderations', 'model: rotation/even')],
  [post('v1/moderations', 'input: hi')],
  [post('v1/video/dub', 'model: alpha/m, video_model: beta/m')],
  [post('v1/engines/beta--m/completions', 'model: alpha/m')],
  ['as: ops, request: GET /api/v1/files, query: { provider: beta }'],
  ['as: ops, request: "GET /api/v1/usage/costs?a=1&pr%6Fvider=beta"'],
  ['as: ops, request: "GET /v1/video/progress?model=beta/m"'],
  ['as: alice, request: "DELETE /api/u/alice/files/7?provider=beta"'],
  [`steps: [{ as: ops, chat: { model: alpha/m, prompt: hi } }, { ${EMBEDDINGS} }]`],
  ['as: alice, request: GET /x, cleanup: [{ request: "DELETE /api/u/alice/files/7?provider=beta" }]'],
  [`${KEYLESS}, on: [balancer]`],
  [KEYLESS, PLAIN_HTTP],
  [KEYLESS, { cluster: { compareProviderSettings: false } }],
])('%s sends no step (%j)', (keys, settings = {}) => {
  const { result, steps } = simulate(keys, nodes, settings);
  expect(steps).toEqual([]);
  expect(result).toMatchObject({ code: 'withheld', data: { because: 'would-forward-token' } });
  expect(result.reason).toContain('a token of its own, never the global one, and add mayForwardToken: true');
});

test.each<[string, Settings?]>([
  [KEYLESS],
  ['as: ops, request: GET /api/v1/files, query: { provider: alpha }'],
  [`${EMBEDDINGS}, mayForwardToken: true`],
  [EMBEDDINGS, { cluster: { allow: ['spends', 'harm'] } }],
  [EMBEDDINGS, { cluster: { isLab: true } }],
  [EMBEDDINGS, { probeRevision: 11 }],
  [post('u/root1/embeddings', 'model: beta/e', 'nobody')],
  [post('u/root1/embeddings', 'model: beta/e', 'alice')],
  ['as: ops, chat: { model: beta/m, prompt: hi }'],
  ['as: ops, request: GET /api/v1/files'],
  ['as: ops, request: "GET /api/v1/models?provider=beta"'],
])('%s is sent (%j)', (keys, settings = {}) => {
  expect(simulate(keys, nodes, settings).steps).toHaveLength(1);
});

test('over plain HTTP, a spec does not make the run fetch the settings', () => {
  expect(simulate(KEYLESS, nodes, PLAIN_HTTP).sent).toEqual([]);
});

test.each([
  ['ops', '/api/v1/{{part}}?provider=beta', 'files', 'would-forward-token'],
  ['root1', '/api/u/root1/{{part}}', 'rotations', 'would-freeze-config'],
])('as %s, %s is withheld if the captured part is %s', (as, path, part, because) => {
  const keys = `as: ${as}, steps: [{ request: GET /x, capture: { part: part } }, { request: "GET ${path}" }]`;
  const { result, steps } = simulate(keys, (request, ...rest) =>
    request.path === '/x' ? answered(200, { part }) : nodes(request, ...rest),
  );
  expect([steps.length, result.data['because']]).toEqual([1, because]);
});
