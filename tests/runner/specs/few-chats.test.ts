import { describe, expect, test } from 'vitest';
import { authMatrix } from '../../../packages/aisbf-check/src/checks/audit/auth-matrix/check.js';
import { crossOrigin } from '../../../packages/aisbf-check/src/checks/audit/cross-origin/check.js';
import { streaming } from '../../../packages/aisbf-check/src/checks/audit/streaming/check.js';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { contractOf } from '../../../packages/aisbf-check/src/contracts/registry.js';
import { judgeRecord } from '../../../packages/aisbf-check/src/judge/judge.js';
import { completion, type Received, type Reply, runSpecs, stream } from './scripted-cluster.js';

const member = (provider: string, weight: number) => ({ name: 'm', provider_id: provider, weight });
const ROTATIONS = {
  support: { model_name: 'support', models: [member('alpha', 9), member('beta', 1)] },
  local: { model_name: 'local', models: [member('beta', 9), member('alpha', 1)] },
  equal: { model_name: 'equal', models: [member('alpha', 1), member('beta', 1)] },
};
const PROVIDERS = { providers: { alpha: { type: 'kilo', endpoint: null }, beta: { type: 'ollama', endpoint: null } } };
const PAGES: Record<string, unknown> = { '/api/rotations': ROTATIONS, '/api/v1/providers': PROVIDERS };
const DOWN = { status: 500, json: { detail: "Error code: 500 - {'error': 'down'}" } };

const chatOf = ({ node, body }: Received) => {
  const { model, messages = [], max_tokens: maxTokens, stream: isStream } = JSON.parse(String(body));
  const prompt: string = messages[0]?.content.trim() ?? '';
  return { node, model, maxTokens, isStream, prompt, isBuiltIn: prompt.startsWith('aisbf-check') };
};
type Chat = ReturnType<typeof chatOf>;

async function run(specFile: string, options: Parameters<typeof runSpecs>[2] = {}, fails = (_chat: Chat) => false) {
  const respond = (request: Received): Reply => {
    if (request.method === 'GET') return { json: PAGES[request.url] ?? { status: 'ok' } };
    const chat = chatOf(request);
    if (chat.prompt === '') return { status: 422, json: { detail: [{ msg: 'no messages' }] } };
    if (fails(chat)) return DOWN;
    return chat.isStream
      ? stream([{ content: 'ok' }])
      : completion({ content: 'ok' }, { object: 'chat.completion', created: 1, model: 'm' });
  };
  const result = await runSpecs(specFile, respond, { allow: ['spends'], ...options });
  const chats = result.received.filter(({ method, body }) => method === 'POST' && String(body).includes('content')).map(chatOf);
  const ownChats = (model: string) => chats.filter((chat) => chat.isBuiltIn && chat.model === model);
  return { ...result, chats, ownChats };
}

const spec = (name: string, model = 'rotation:support', more = '') =>
  `- { name: ${name}, as: ops, chat: { model: "${model}", prompt: ${name}${more} } }`;

describe('a quick run', () => {
  const withRoute = (keys = '') => ({
    quick: true,
    checks: [routeMatrix, specs],
    clusterKeys: `routes: [{ id: main, model: "rotation:support", identities: [ops], ${keys} }]`,
  });

  test("counts a spec's chat as the route's call, and sends each provider a control chat through each node", async () => {
    const { exitCode, results, chats } = await run(spec('hi'), withRoute());
    expect({ exitCode, results: results.map(({ status }) => status) }).toEqual({ exitCode: 0, results: Array(6).fill('pass') });
    expect(chats.map(({ model, maxTokens }) => `${model} ${maxTokens}`).sort()).toEqual([
      // The first member gets the spec's chat through each node too.
      ...Array(6).fill('alpha/m undefined'),
      ...Array(3).fill('beta/m undefined'),
      ...Array(3).fill('rotation/support undefined'),
    ]);
  });

  test('adds the limit of the cluster file to every chat that has no max_tokens', async () => {
    const own = [spec('old', undefined, ', max_tokens: 5'), spec('new', undefined, ', max_completion_tokens: 5')];
    const { chats } = await run([spec('hi'), ...own].join('\n'), { quick: true, clusterKeys: 'limits: { maxAnswerTokens: 40 }' });
    const limits = chats.map(({ prompt, isBuiltIn, maxTokens }) => `${isBuiltIn ? 'control' : prompt} ${maxTokens}`);
    expect(new Set(limits)).toEqual(new Set(['control 40', 'hi 40', 'old 5', 'new 40']));
  });

  test.each([
    ['is of another identity', spec('hi').replace('ops', 'alice'), withRoute()],
    ['runs on one node', spec('hi').replace('as:', 'on: [n1], as:'), withRoute()],
    ['may be served from the cache', spec('hi').replace('as:', 'cache: allow, as:'), withRoute()],
    ['is skipped', spec('hi').replace('as:', 'skip: later, as:'), withRoute()],
    ['is not selected', spec('hi'), { ...withRoute(), checks: [routeMatrix] }],
    ['cannot show what the route expects', spec('hi'), withRoute('expect: { content: ok }')],
    ['is part of a full run', spec('hi'), { ...withRoute(), quick: false }],
  ])('calls the route itself if the spec %s', async (_, specFile, options) => {
    const { ownChats } = await run(specFile, options);
    expect(ownChats('rotation/support')).toHaveLength(3);
  });

  test('finds a dead spare, and still sends the spec to every node', async () => {
    const { chats, ...result } = await run(spec('hi'), withRoute(), ({ model }) => model === 'beta/m');
    expect(result).toMatchObject({ exitCode: 0, findings: [{ severity: 'warning', suspects: ['beta'] }] });
    expect(chats.filter(({ prompt, model }) => prompt === 'hi' && model === 'rotation/support')).toHaveLength(3);
  });

  test.each(['n1', 'n2', 'n3'])('sends control chats to the other nodes once a chat fails on %s, and names that node', async (broken) => {
    const { exitCode, document, ownChats } = await run(spec('hi'), withRoute(), ({ node }) => node === broken);
    expect(exitCode).toBe(1);
    expect(document.findings[0]?.culprits).toContainEqual({ factor: 'node', level: broken });
    expect(new Set(ownChats('alpha/m').map(({ node }) => node))).toEqual(new Set(['n1', 'n2', 'n3']));
  });
});

test.each([
  ['a stream', spec('hi', 'alpha/m', ', stream: true').replace('} }', '}, expect: { content: Paris } }'), ['streaming']],
  ['a missing refusal', '- { name: hi, request: GET /api/u/alice/providers, expect: { status: 401 } }', ['auth-matrix']],
  ['a wrong answer', spec('hi').replace('} }', '}, expect: { content: Paris } }'), []],
])('after a spec has failed for %s, a quick run goes on with only the audits of its kind', async (_, specFile, added) => {
  const clusterKeys = 'routes: [{ id: direct, model: alpha/m, identities: [ops] }]';
  const plans: Set<string>[] = [];
  const { exitCode } = await run(specFile, {
    quick: true,
    checks: [specs, authMatrix, streaming, crossOrigin],
    clusterKeys,
    onEvent: (event) => void (event.type === 'planned' && plans.push(new Set(event.cells.map(({ check }) => check)))),
  });
  const checks = plans[1] ?? plans[0];
  expect({ exitCode, checks }).toEqual({ exitCode: 1, checks: new Set(['specs', ...added]) });
});

describe.each([true, false])('with quick: %s, the specs of a provider', (quick) => {
  const twoSteps = '- { name: steps, as: ops, steps: [{ request: GET / }, { chat: { model: alpha/m, prompt: steps } }] }';
  const earlier = [spec('routed'), spec('streamed', 'alpha/m', ', stream: true'), twoSteps, spec('equal', 'rotation:equal')];

  test('are sent in the order of their file, so a failure of the last one skips no other', async () => {
    const { chats, view } = await run([...earlier, spec('long', 'alpha/m')].join('\n'), { quick }, ({ prompt }) => prompt === 'long');
    // The direct chats to the members of a route may come earlier.
    const isToMember = ({ prompt, model }: Chat) => ['routed', 'equal'].includes(prompt) && !model.startsWith('rotation/');
    const prompts = chats.filter((chat) => !chat.isBuiltIn && !isToMember(chat)).map(({ prompt }) => prompt);
    const counts = { routed: 3, streamed: 3, steps: 3, equal: 3, long: 1 };
    expect(prompts.slice(0, 13)).toEqual(Object.entries(counts).flatMap(([name, count]) => Array(count).fill(name)));
    expect(view.cases.filter(({ test, result }) => test.part !== 'long' && result.status !== 'pass')).toEqual([]);
  });
});

describe('a declared stream', () => {
  const streamed = (model: string) => spec('hi', model, ', stream: true');

  test('is sent if Ollama is only a spare, but an older record keeps its result', async () => {
    const { exitCode, results, view } = await run(streamed('rotation:support'));
    expect({ exitCode, results: results.map(({ status }) => status) }).toEqual({ exitCode: 0, results: Array(3).fill('pass') });
    const { probes: _, ...started } = view.record.started;
    const older = judgeRecord({ ...view.record, started }, [specs], contractOf);
    expect(older.cases.map(({ result }) => result.data['because'])).toEqual(Array(3).fill('stream-may-harm'));
  });

  test.each(['rotation:local', 'rotation:equal', 'beta/m'])('is held back if %s would send it to Ollama first', async (model) => {
    const { exitCode, chats } = await run(streamed(model));
    expect({ exitCode, streams: chats.filter(({ isStream }) => isStream) }).toEqual({ exitCode: 2, streams: [] });
  });
});
