import { afterAll, describe, expect, test } from 'vitest';
import type { Chat } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const LIMIT = { maxLatencyMs: 5000 };
const REPLY_MS = 2200;

const takes = (takesMs: number, where: Partial<Behaviour> = {}): Behaviour => ({
  member: 'oak',
  gives: 'right',
  ifPromptHas: QUESTION,
  takesMs,
  ...where,
});
const timedStreams = (count: number, maxFirstTokenMs: number) => specsOn(SHOP, count, { expect: { maxFirstTokenMs } }, { stream: true });
const STREAMS = timedStreams(2, 2000);
const longestMs = (chats: readonly Chat[]): number => Math.max(...chats.map(({ sentMs, endMs }) => endMs - sentMs));

/** By default, a local model serves one chat at a time. It takes 2.2 s for a spec, which allows 5 s, and 0.5 s for any other chat. */
const gate = (scenario: Partial<Scenario>) =>
  simulator.run({
    rotations: { shop: { 'oak/a': 1 } },
    slots: { oak: 1 },
    chatMs: 500,
    firstTokenShare: 0.2,
    behaviours: [takes(REPLY_MS)],
    balancer: 'plain',
    specs: specsOn(SHOP, 2, { expect: LIMIT }),
    ...scenario,
  });

const conversation = (model: string) => ({
  name: 'two turns',
  as: 'ops',
  steps: [{ chat: { model, prompt: 'Hello' } }, { chat: { model, prompt: QUESTION }, expect: LIMIT }],
});

test.each<[string, Partial<Scenario>]>([
  ['a rotation', {}],
  ['a direct model', { specs: specsOn('oak/a', 2, { expect: LIMIT }) }],
  ['streams that last longer than the limit of their first token', { specs: STREAMS }],
  ['a long reply after a short one', { behaviours: [takes(REPLY_MS, { ifPromptHas: 'Case 2' })] }],
  ['members that take turns', { rotations: { shop: { 'oak/a': 1, 'elm/a': 1 } } }],
  ['two models of one provider', { rotations: { shop: { 'oak/a': 1, 'oak/b': 1 } } }],
  ['an autoselect', { autoselects: { pick: ['shop'] }, specs: specsOn('autoselect/pick', 2, { expect: LIMIT }) }],
  ['the second step of a spec', { specs: [conversation(SHOP)] }],
  ['a provider that serves two chats at once', { slots: { oak: 2 }, specs: specsOn(SHOP, 2, { expect: { maxLatencyMs: 3000 } }) }],
])('no timed chat waits behind another of the run: %s', async (_, scenario) => {
  const { exitCode, findings, gateChats } = await gate(scenario);
  expect({ exitCode, findings }).toEqual({ exitCode: 0, findings: [] });
  // The direct chat of a streamed spec is not streamed, and so has no limit.
  const timed = scenario.specs === STREAMS ? gateChats.filter(({ model }) => model === SHOP) : gateChats;
  expect(longestMs(timed)).toBeLessThan(1.5 * REPLY_MS);
});

test('a timed spec passes after a spec without a limit', async () => {
  const specs = [...specsOn(SHOP, 1, { name: 'untimed' }), ...specsOn(SHOP, 1, { expect: LIMIT })];
  expect(await gate({ specs })).toMatchObject({ exitCode: 0, findings: [] });
});

test("an application's chat waits for at most one chat of the run", async () => {
  const applications = [{ model: SHOP, everyMs: 15_000, asksLikeSpecs: true }];
  const { exitCode, chats, chatsWithoutGate } = await gate({ applications, specs: specsOn(SHOP, 6, { expect: LIMIT }) });
  const longestWaitMs = longestMs(chats.filter(({ from }) => from !== 'gate')) - longestMs(chatsWithoutGate);
  expect(exitCode).toBe(0);
  expect(longestWaitMs).toBeGreaterThan(0);
  expect(longestWaitMs).toBeLessThanOrEqual(REPLY_MS);
});

const FIVE_NODES = { nodes: 5, behaviours: [takes(1500)] };

test.each<[string, Partial<Scenario>]>([
  ['on five nodes', FIVE_NODES],
  ['in the second step of a spec', { ...FIVE_NODES, specs: [conversation('oak/a')] }],
  ['in a short stream', { behaviours: [takes(400)], specs: timedStreams(2, 400) }],
])('a chat that is late behind others of the run is repeated alone, once: %s', async (_, scenario) => {
  const { exitCode, findings, record } = await gate(scenario);
  expect({ exitCode, findings }).toEqual({ exitCode: 0, findings: [] });
  expect(record.observations.filter(({ isRepeatAlone }) => isRepeatAlone)).toHaveLength(1);
});

test('a late chat is not repeated at a member that has rejected it', async () => {
  const behaviours = [{ member: 'elm', gives: 400, ifPromptHas: QUESTION }, takes(1500)];
  const { cooldowns, record } = await gate({ nodes: 5, rotations: { shop: { 'elm/a': 10, 'oak/a': 1 } }, behaviours });
  expect(cooldowns).toEqual([]);
  expect(record.observations.filter(({ isRepeatAlone }) => isRepeatAlone)).toEqual([]);
});

test.each<[string, Partial<Scenario>]>([
  ['with a queue', { behaviours: [takes(6000)] }],
  ['without a queue', { behaviours: [takes(6000)], slots: {} }],
  ['with its first token', { specs: timedStreams(2, 300) }],
  ['through one node', { behaviours: [takes(6000, { nodes: ['n3'] })], slots: {} }],
])('a model that is late by itself stays red: %s', async (_, scenario) => {
  expect((await gate(scenario)).exitCode).toBe(1);
});

test.each([
  ['chats', { maxLatencyMs: 30_000 }, {}],
  ['streams', { maxFirstTokenMs: 2000 }, { stream: true }],
])('without a queue, six timed %s take at most 1.3 times as long as untimed ones', async (_, limit, chat) => {
  // Only untimed chats overlap at a balancer, so this compares the chats to the nodes.
  const timed = await gate({ slots: {}, balancer: 'none', specs: specsOn(SHOP, 6, { expect: limit }, chat) });
  const untimed = await gate({ slots: {}, balancer: 'none', specs: specsOn(SHOP, 6, {}, chat) });
  expect(timed.exitCode).toBe(0);
  expect(timed.seconds / untimed.seconds).toBeLessThanOrEqual(1.3);
  // At a balancer, the timed chats follow each other.
  const withBalancer = await gate({ slots: {}, balancer: 'plain', specs: specsOn(SHOP, 6, { expect: limit }, chat) });
  expect(withBalancer.exitCode).toBe(0);
  expect(withBalancer.seconds / (untimed.seconds + (6 * REPLY_MS) / 1000)).toBeLessThanOrEqual(1.3);
});

const timedRoute = (model: string): Partial<Scenario> => ({
  nodes: 8,
  chatMs: 2000,
  specs: [],
  file: { routes: [{ id: 'timed', model, identities: ['ops'], expect: { maxLatencyMs: 7000 } }] },
});

describe.each([SHOP, 'oak/a'])('eight nodes with a latency limit on the route %s', (model) => {
  test.each([0, 1])('send no chat that is late behind the others, beside %i specs without a limit', async (count) => {
    const scenario = { ...timedRoute(model), specs: specsOn(model, count), options: { quick: false } };
    const { exitCode, findings, results } = await gate(scenario);
    expect({ exitCode, findings }).toEqual({ exitCode: 0, findings: [] });
    expect(results.filter(({ result }) => result.flaky)).toEqual([]);
  });

  test('do not take turns at a model without a queue', async () => {
    expect((await gate({ ...timedRoute(model), slots: {} })).seconds).toBeLessThan(5 * 2);
  });

  test('are red if the model is late by itself', async () => {
    expect((await gate({ ...timedRoute(model), chatMs: 9000 })).exitCode).toBe(1);
  });
});
