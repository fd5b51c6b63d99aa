import { pick } from 'es-toolkit';
import { describe, expect, test } from 'vitest';
import { answered, chatRequest, defineCheck, globalIdentities, pass, toNode } from '../../../packages/aisbf-check/src/checks/toolkit.js';
import { routeMatrix } from '../../../packages/aisbf-check/src/checks/verify/route-matrix/check.js';
import { specs } from '../../../packages/aisbf-check/src/checks/verify/specs/check.js';
import { type Respond, runSpecs } from './scripted-cluster.js';
import { respondWith } from './scripted-providers.js';

const CUT = 'I love my bike 🚲'.slice(0, -1);
const MODEL = 'rotation/turns';
const says = (content: unknown, more: object = {}) => ({ model: MODEL, messages: [{ role: 'user', content, ...more }] });
const request = (body: object) => ({ request: 'POST /api/v1/chat/completions', ...body });
const rawBody = (body: string) => request({ body, headers: { 'content-type': 'application/json' } });
const OTHER_SPEC = { name: 'other', as: 'ops', chat: { model: MODEL, prompt: 'Hello' } };

const nodeWith =
  (type: string): Respond =>
  (received) => {
    if (received.url === '/api/v1/providers')
      return { json: { providers: { east: { type, endpoint: null }, west: { type, endpoint: null } } } };
    const isEmptyChat = received.method === 'POST' && !received.body.includes('messages');
    return isEmptyChat ? { status: 422 } : respondWith(() => undefined)(received);
  };

async function run(step: object, options: Parameters<typeof runSpecs>[2] = {}, providerType = 'kilo') {
  const file = JSON.stringify([{ name: 'ticket', as: 'ops', ...step }, OTHER_SPEC]);
  const result = await runSpecs(file, nodeWith(providerType), { allow: ['spends'], ...options });
  const statusesOf = (name: string) => result.view.cases.filter(({ test }) => test.part === name).map(({ result }) => result.status);
  return { ...result, statusesOf, wasSent: result.received.some(({ body }) => body.includes('my bike')) };
}

describe('a chat with half a character', () => {
  test.each<[string, object]>([
    ['its prompt', { chat: { model: MODEL, prompt: CUT } }],
    ['a stream', { chat: { ...says(CUT), stream: true } }],
    ['the second half alone', { chat: says('\udeb2 is my bike') }],
    ['a content part', { chat: says([{ type: 'text', text: CUT }]) }],
    ['a name', { chat: says('Hi', { name: CUT }) }],
    ['the description of a tool', { chat: { ...says('Hi'), tools: [{ type: 'function', function: { name: 'a', description: CUT } }] } }],
    ['a logged file', { chat: { file: 'ticket.json' } }],
    ['a request with JSON', request({ json: says(CUT) })],
    ['a request with a raw body', rawBody(JSON.stringify(says(CUT)))],
    ['a direct chat', { chat: { model: 'east/big', prompt: CUT } }],
  ])('in %s is not sent, while the other spec of the route passes', async (_, step) => {
    const { wasSent, statusesOf, document } = await run(step, { files: { 'ticket.json': JSON.stringify(says(CUT)) } });
    expect(wasSent).toBe(false);
    expect([statusesOf('ticket'), statusesOf('other')]).toEqual([Array(3).fill('not-evaluated'), Array(3).fill('pass')]);
    expect(document).toMatchObject({
      exitCode: 2,
      findings: [],
      inconclusive: [
        { reason: expect.stringMatching(/half a character.*application must/), hint: expect.stringContaining('toWellFormed') },
      ],
    });
  });

  test("in a route's prompt is not sent", async () => {
    const clusterKeys = `routes: [${JSON.stringify({ id: 'shop', model: MODEL, expect: { prompt: CUT } })}]`;
    const { wasSent, statusesOf, exitCode } = await run({ chat: says('Hi') }, { clusterKeys, checks: [specs, routeMatrix] });
    expect({ wasSent, exitCode, other: statusesOf('other') }).toEqual({ wasSent: false, exitCode: 2, other: Array(3).fill('pass') });
  });

  test('in an unknown field of a message is not sent to a type of provider that gets whole messages', async () => {
    expect(await run({ chat: says('Hi', { reasoning_content: CUT }) }, {}, 'qwen')).toMatchObject({ wasSent: false });
  });

  test("in an unknown field is not sent by a team's own check, which has not read the types of the providers", async () => {
    const check = defineCheck({
      ...pick(routeMatrix, ['title', 'layer', 'severity', 'version', 'needs']),
      id: 'ours',
      notApplicable: () => undefined,
      cells: ({ cluster }) => cluster.nodes.slice(0, 1).map(({ id }) => ({ check: 'ours', node: id })),
      worstCase: () => ({ requests: 1, completions: 1 }),
      *judge({ node = '' }, ctx) {
        const [identity = expect.unreachable()] = globalIdentities(ctx.cluster);
        const model = ctx.contract.parseModel('east/big') ?? expect.unreachable();
        const chat = chatRequest(ctx, { to: toNode(node), identity, model, providers: ['east'] }) ?? expect.unreachable();
        yield* answered({ ...chat, body: says('Hi', { reasoning_content: CUT }) });
        return pass('it was sent', [chat.key]);
      },
    });
    const { wasSent, view } = await run({ chat: says('Hi') }, { checks: [check] }, 'qwen');
    expect({ wasSent, results: view.cases.map(({ result }) => result.reason) }).toEqual({
      wasSent: false,
      results: [expect.stringContaining('half a character')],
    });
  });

  test('is sent with harm', async () => {
    expect(await run({ chat: says(CUT) }, { allow: ['spends', 'harm'] })).toMatchObject({ wasSent: true, exitCode: 0 });
  });
});

test.each<[string, object]>([
  ['a whole emoji', { chat: says('I love my bike 🚲') }],
  ['the written escape', { chat: says(String.raw`I love my bike \ud83d`) }],
  ['half a character in a field that nodes drop', { chat: { ...says('Hi'), user: CUT, metadata: { note: CUT } } }],
  ['half a character in a field of a message that nodes drop', { chat: says('Hi', { reasoning_content: CUT }) }],
])('a chat with %s is sent', async (_, step) => {
  expect(await run(step)).toMatchObject({ wasSent: true, exitCode: 0 });
});
