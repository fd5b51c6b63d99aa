import { expect, test } from 'vitest';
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
  const { findings } = await runSpecs(chat('rotation:r'), respond, { allow });
  expect(findings).toMatchObject([{ suspects: [suspect] }]);
});

const WRITES = `- name: a
  as: probe
  steps: [{ chat: { model: alpha/m, prompt: which bird }, expect: { content: heron } }, { request: DELETE /thing }]`;

test.each([
  ['a healthy cluster', chat(), () => answer(true), {}, 3],
  ['a spec that fails everywhere', chat(), () => answer(false), {}, 3],
  ['--no-disambiguate', chat(), wrongOnN2, { disambiguate: false }, 3],
  ['a small budget', chat(), wrongOnN2, { clusterKeys: 'budget: { completions: 5 }' }, 5],
  ['a spec that writes', WRITES, wrongOnN2, { allow: ['spends', 'mutates'] as const }, 3],
])('%s limits the chats', async (_, spec, respond, options, chats) => {
  const { received } = await runSpecs(spec, respond, { allow, ...options });
  expect(received.filter(isOfSpec)).toHaveLength(chats);
});

test("a provider's error is not repeated on its node, and controls show that it follows the node", async () => {
  const respond = ({ node }: Received): Reply => (node === 'n2' ? { status: 500, json: { detail: 'Connection error.' } } : answer(true));
  const { document, received } = await runSpecs(chat(), respond, { allow });
  expect(received.filter(isOfSpec).filter(({ node }) => node === 'n2')).toHaveLength(1);
  expect(document.findings).toMatchObject([{ id: 'node-cannot-reach-provider', rivals: [] }]);
});
