import { expect, test } from 'vitest';
import { casesToRepeat } from '../../../packages/aisbf-check/src/diagnose/cases-to-repeat.js';
import { completion, type Received, type Reply, runSpecs } from './scripted-cluster.js';

const allow = ['spends'] as const;
const chat = (model = 'alpha/m') => `- { name: a, as: ops, chat: { model: "${model}", prompt: which bird }, expect: { content: heron } }`;
const answer = (isRight: boolean): Reply => completion({ content: isRight ? 'heron' : 'no idea' });
const wrongOnN2 = ({ node }: Received): Reply => answer(node !== 'n2');
const isOfSpec = ({ body }: Received): boolean => body.includes('which bird');

/** The chats of the spec get wrong answers where `isWrong` says so. `nth` counts them on each node, from 1. */
function wrongAt(isWrong: (request: Received, nth: number) => boolean): (request: Received) => Reply {
  const counts = new Map<string, number>();
  const models = ['alpha', 'beta'].map((id) => ({ name: 'm', provider_id: id, weight: 1, rate_limit: null }));
  const providers = { alpha: { endpoint: null, type: 'openai' }, beta: { endpoint: null, type: 'openai' } };
  return (request) => {
    if (request.method === 'GET')
      return { json: request.url.startsWith('/api/rotations') ? { r: { model_name: 'r', models } } : { status: 'ok', providers } };
    if (!isOfSpec(request)) return answer(true);
    const nth = (counts.get(request.node) ?? 0) + 1;
    counts.set(request.node, nth);
    return answer(!isWrong(request, nth));
  };
}

test.each([
  [['n1', 'n2', 'n3'], 12],
  [['n1', 'n2'], 10],
  [['n1', 'n2', 'n3', 'n4', 'n5'], 14],
])('a wrong answer that comes back on one of %s names that node', async (nodeIds, chats) => {
  const { findings, received } = await runSpecs(chat(), wrongOnN2, { allow, nodeIds });
  expect(findings).toMatchObject([{ title: 'Spec "a" fails on n2' }]);
  expect(new Set(received.filter(isOfSpec).map(({ body }) => String(body))).size).toBe(chats);
});

test('a balancer that sometimes chooses the faulty node is no control', async () => {
  const balancer = wrongAt((_, nth) => nth % 2 === 0);
  const { findings } = await runSpecs(chat(), wrongOnN2, { allow, nodeIds: ['n1', 'n2'], balancer });
  expect(findings).toMatchObject([{ suspects: ['n2'] }]);
});

test.each([
  ['repeats name the node', wrongOnN2],
  ['a rule names the cause', () => ({ status: 400, json: { detail: "Rotation 'r' not found. Available: []" } })],
])('the waiver of a spec holds if %s', async (_, respond) => {
  const clusterKeys = 'waivers: [{ finding: spec-fails, culprits: [a], reason: known, expires: 2999-01-01 }]';
  const { findings, exitCode } = await runSpecs(chat('rotation:r'), respond, { allow, clusterKeys });
  expect(findings).toMatchObject([{ id: expect.not.stringMatching(/^spec-fails$/) }]);
  expect(exitCode).toBe(0);
});

test('a baseline in which repeats named one node does not cover another', async () => {
  const { document } = await runSpecs(chat(), wrongOnN2, { allow });
  const baseline = { name: 'earlier', findings: document.findings };
  expect((await runSpecs(chat(), ({ node }) => answer(node !== 'n3'), { allow, baseline })).exitCode).toBe(1);
});

test.each([
  ['once', ({ node }: Received, nth: number) => node === 'n2' && nth === 1],
  ['on each node in turn', ({ node }: Received, nth: number) => node === `n${nth}`],
])('an answer that is wrong %s stays red, and accuses nobody', async (_, isWrong) => {
  const { document } = await runSpecs(chat(), wrongAt(isWrong), { allow });
  expect(document).toMatchObject({ exitCode: 1, findings: [{ title: 'Spec "a" fails intermittently', rivals: [] }] });
});

test.each([
  ['always', () => true, 'balancer'],
  ['once', (_: Received, nth: number) => nth === 1, 'a'],
])('an answer that is wrong %s through the balancer', async (_, isWrong, suspect) => {
  const { findings } = await runSpecs(chat(), () => answer(true), { allow, balancer: wrongAt(isWrong) });
  expect(findings).toMatchObject([{ suspects: [suspect] }]);
});

test.each([
  ['one member is always wrong', (body: string) => body.includes('beta/m'), 'beta'],
  ['all members vary', (_: string, nth: number) => nth % 3 === 0, 'a'],
])('a rotation whose answers vary, where %s', async (_, isMemberWrong, suspect) => {
  const respond = wrongAt(({ node, body }, nth) => (body.includes('rotation') ? node === `n${nth}` : isMemberWrong(String(body), nth)));
  const { findings, received } = await runSpecs(chat('rotation:r'), respond, { allow });
  expect(findings).toMatchObject([{ suspects: [suspect] }]);
  expect(received.filter(isOfSpec).filter(({ body }) => body.includes('beta/m')).length).toBeLessThanOrEqual(4);
});

test('a wrong answer that comes back with one token names that token', async () => {
  const respond = ({ headers }: Received): Reply => answer(headers.authorization !== 'Bearer token-of-alice');
  const { findings, view } = await runSpecs(chat().replace('as: ops', 'as: [ops, alice]'), respond, { allow, nodeIds: ['n1'] });
  expect(view.record.repeated).toHaveLength(4);
  expect(findings).toMatchObject([{ suspects: ['alice'] }]);
});

const CHAT_STEP = { chat: { model: 'alpha/m', prompt: 'which bird' } };
const chatBefore = (...steps: readonly object[]): string =>
  JSON.stringify([{ name: 'a', as: 'probe', steps: [{ ...CHAT_STEP, expect: { content: 'heron' } }, ...steps] }]);
const refusesSecret = (request: Received): Reply =>
  request.url === '/secret' ? { status: 403, json: { detail: 'Access denied' } } : wrongOnN2(request);
const undecided = wrongAt(({ node }, nth) => node === 'n2' && nth !== 2 && nth !== 4);
const sixNodes = ['n1', 'n2', 'n3', 'n4', 'n5', 'n6'];

test.each([
  ['a healthy cluster', 3, chat(), () => answer(true), {}],
  ['a spec that fails everywhere', 3, chat(), () => answer(false), {}],
  ['--no-disambiguate', 3, chat(), wrongOnN2, { disambiguate: false }],
  ['a small budget', 5, chat(), wrongOnN2, { clusterKeys: 'budget: { completions: 5 }' }],
  ['a spec that writes', 3, chatBefore({ request: 'DELETE /thing' }), wrongOnN2, { allow: ['spends', 'mutates'] as const }],
  ['a form', 3, chatBefore({ request: 'POST /login', form: { name: 'a' }, effect: 'read' }), wrongOnN2, {}],
  ['an expected refusal', 3, chatBefore({ request: 'GET /secret', expect: { status: 403 } }), refusesSecret, {}],
  // Each of the 2 nodes gets the spec once, and again in each of the 5 rounds.
  ['the bound of 5 rounds', 2 + 5 * 2, chat(), undecided, { nodeIds: ['n1', 'n2'] }],
  // Each of the 6 nodes gets the spec once. Then 2 rounds on 4 of them decide.
  ['the bound of 2 failed targets and 2 controls', 6 + 2 * 4, chat(), wrongAt(({ node }) => node < 'n4'), { nodeIds: sixNodes }],
  // The failed node gets only the first of the 9 chats, and the 2 others get all. Nothing is repeated.
  ['the bound of 48 requests', 1 + 2 * 9, chatBefore(...Array.from({ length: 8 }, () => CHAT_STEP)), wrongOnN2, {}],
])('%s: the chat of the spec is sent %i times', async (_, chats, spec, respond, options) => {
  const { received } = await runSpecs(spec, respond, { allow, ...options });
  expect(received.filter(isOfSpec)).toHaveLength(chats);
});

test.each([
  [59_000, 3],
  [61_000, 0],
])('after a wait of %i ms, %i tests are repeated', async (latencyMs, count) => {
  const { view } = await runSpecs(chat(), wrongOnN2, { allow, disambiguate: false });
  const cases = view.cases.map((one) => ({ ...one, result: { ...one.result, data: { ...one.result.data, latencyMs } } }));
  expect(casesToRepeat({ ...view, cases }, [], { maxRequests: 48, allow: [] }).cells).toHaveLength(count);
});

test('a route whose member failed is not repeated on any node', async () => {
  const healthy = wrongAt(() => false);
  const respond = (request: Received): Reply =>
    isOfSpec(request) && request.node === 'n3' ? { status: 500, json: { detail: 'Connection error.' } } : healthy(request);
  const { exitCode, received } = await runSpecs(chat('rotation:r'), respond, { allow });
  expect(received.filter(isOfSpec).filter(({ body }) => body.includes('rotation'))).toHaveLength(2);
  const onFailedNode = received.filter(isOfSpec).filter(({ node }) => node === 'n3');
  expect(onFailedNode.map(({ body }) => JSON.parse(String(body)).model).toSorted()).toEqual(['alpha/m', 'beta/m']);
  expect(exitCode).toBe(1);
});

test("a provider's error is not repeated on its node, and controls show that it follows the node", async () => {
  const respond = ({ node }: Received): Reply => (node === 'n2' ? { status: 500, json: { detail: 'Connection error.' } } : answer(true));
  const { document, received } = await runSpecs(chat(), respond, { allow });
  expect(received.filter(isOfSpec).filter(({ node }) => node === 'n2')).toHaveLength(1);
  expect(document.findings).toMatchObject([{ id: 'node-cannot-reach-provider', rivals: [] }]);
});
