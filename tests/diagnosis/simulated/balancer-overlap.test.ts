import { afterAll, expect, test } from 'vitest';
import type { Chat, Outcome } from '../../../tools/sim/harm/outcome.js';
import { QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const WITH_SPARE = { shop: { 'oak/a': 10, 'elm/b': 5 } };
const WITHOUT_SPARE = { shop: { 'oak/a': 10 } };

const gate = (specs: readonly object[], more: Partial<Scenario> = {}) =>
  simulator.run({ rotations: WITH_SPARE, balancer: 'plain', specs, ...more, file: { limits: { chatsPerMinute: 10_000 }, ...more.file } });

const copiesOf = ({ gateChats }: Outcome) => gateChats.filter((chat) => chat.isThroughBalancer && chat.prompt.includes(QUESTION));

const underWayAt = (chats: readonly Chat[], ms: number) => chats.filter(({ sentMs, endMs }) => sentMs <= ms && ms < endMs);

const mostAtOnce = (chats: readonly Chat[]) => Math.max(...chats.map(({ sentMs }) => underWayAt(chats, sentMs).length));

test("the balancer's chats overlap with each other, one for each node, and with no chat to a node", async () => {
  const outcome = await gate(specsOn(SHOP, 20));
  const copies = copiesOf(outcome);
  const others = outcome.gateChats.filter((chat) => !copies.includes(chat));
  expect([outcome.exitCode, outcome.findings, copies.length, mostAtOnce(copies)]).toEqual([0, [], 20, 3]);
  expect(copies.flatMap(({ sentMs }) => underWayAt(others, sentMs))).toEqual([]);
  expect(others.flatMap(({ sentMs }) => underWayAt(copies, sentMs))).toEqual([]);
  expect(outcome.seconds).toBeLessThan(42);
});

test.each([
  [6000, 2],
  [12_000, 1],
])('with replies of %i ms, %i go at once, because one node may get them all', async (chatMs, count) => {
  const outcome = await gate(specsOn(SHOP, 6), { chatMs });
  expect([outcome.exitCode, mostAtOnce(copiesOf(outcome))]).toEqual([0, count]);
});

const twoSteps = specsOn(SHOP, 6).map((_, nth) => ({
  name: `conversation ${nth}`,
  as: 'ops',
  steps: [1, 2].map((step) => ({ chat: { model: SHOP, prompt: `${QUESTION} Step ${step} of ${nth}.` } })),
}));

test.each<[string, readonly object[], Partial<Scenario>]>([
  ['a latency limit', specsOn(SHOP, 6, { expect: { maxLatencyMs: 2000 } }), { slots: { oak: 1 } }],
  ['a first choice that rejects it', specsOn(SHOP, 6), { behaviours: [{ member: 'oak', gives: 400, ifPromptHas: QUESTION }] }],
  ['several steps', twoSteps, {}],
])('a spec with %s goes through the balancer alone', async (_, specs, more) => {
  const outcome = await gate(specs, more);
  expect([outcome.exitCode, outcome.cooldowns, mostAtOnce(copiesOf(outcome))]).toEqual([0, [], 1]);
});

const risky = (model: string, count: number, chat: object = {}) =>
  specsOn(model, count, {}, { prompt: `${QUESTION} Risky.`, ...chat }).map((spec, nth) => ({ ...spec, name: `risky ${nth}` }));

test.each<[string, readonly object[], boolean]>([
  ['a stream that fails only through its route', risky(SHOP, 1, { stream: true }), true],
  ['two specs that the member rejects', risky(SHOP, 2), false],
  ['two direct chats', risky('oak/a', 2), false],
])('earlier specs keep their results if the last is %s', async (_, last, onlyInStreams) => {
  const behaviours = [{ member: 'oak', gives: 500, ifPromptHas: 'Risky', ...(onlyInStreams && { onlyInStreams }) }];
  const outcome = await gate([...specsOn(SHOP, 4), ...last], { rotations: WITHOUT_SPARE, behaviours });
  const earlier = outcome.results.filter(({ id }) => id.startsWith('specs/') && id.includes('question'));
  expect(earlier.map(({ result }) => result.status)).toEqual(Array(16).fill('pass'));
  expect(outcome.exitCode).toBe(1);
});
