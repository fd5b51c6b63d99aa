import { afterAll, beforeAll, expect, test } from 'vitest';
import { z } from 'zod';
import type { ScriptRule } from '../../../packages/fake-aisbf/src/upstreams/script.js';
import { runGate, startTurnsLab, type TurnsLab } from './oracle.js';

const MEMBERS = ['oak', 'elm'];
const WEIGHTS = { 'oak/large': 10, 'elm/large': 10 };

let turnsLab: TurnsLab;
beforeAll(async () => {
  turnsLab = await startTurnsLab({ plain: WEIGHTS, streamed: WEIGHTS });
});
afterAll(() => turnsLab?.[Symbol.asyncDispose]());

const tools = [{ type: 'function', function: { name: 'get_order' } }];

const conversationOn = (rotation: string) => ({
  name: 'the agent reports the order',
  as: 'ops',
  steps: [
    { chat: { model: `rotation/${rotation}`, prompt: 'Where is my order?', tools, stream: rotation === 'streamed' } },
    { chat: { toolResults: { get_order: 'shipped' } }, expect: { content: { contains: 'Shipped' } } },
  ],
});

/** Each member signs its call, so that a provider's requests show whose call it got back. */
const HEALTHY: readonly ScriptRule[] = [
  { when: { contains: 'shipped', turn: 2 }, text: 'Shipped.' },
  ...MEMBERS.map((provider) => ({
    when: { provider, contains: 'my order' },
    toolCall: { name: 'get_order', arguments: { by: provider } },
  })),
];

const callSchema = z.object({ function: z.object({ arguments: z.string() }) });
const secondTurnSchema = z.object({ messages: z.tuple([z.unknown(), z.object({ tool_calls: z.tuple([callSchema]) }), z.unknown()]) });

test.each(['plain', 'streamed'])('each member takes back its own tool call in a %s conversation', async (rotation) => {
  await turnsLab.lab.reset();
  const { document } = await runGate(turnsLab, HEALTHY, { specs: [conversationOn(rotation)] });
  expect(document).toMatchObject({ exitCode: 0, findings: [] });
  for (const member of MEMBERS) {
    const requests = await turnsLab.lab.upstreams.requests(member);
    const takenBack = requests.map(({ body }) => secondTurnSchema.safeParse(body).data?.messages[1].tool_calls[0].function.arguments);
    expect(takenBack).toContain(`{"by":"${member}"}`);
  }
});

test.each([
  // The rotation fails over, so the application gets its reply.
  ['plain', { status: 400, text: 'The tool call is not valid.' }, 'warning'],
  ['streamed', { status: 500 }, 'error'],
  ['streamed', { text: 'No idea.' }, 'error'],
])('a %s conversation names the member that answers a result with %j', async (rotation, reply, severity) => {
  await turnsLab.lab.reset();
  const { document } = await runGate(turnsLab, [{ when: { provider: 'elm', turn: 2 }, ...reply }, ...HEALTHY], {
    specs: [conversationOn(rotation)],
  });
  expect(document.findings).toMatchObject([{ severity, title: expect.stringContaining('elm') }]);
});
