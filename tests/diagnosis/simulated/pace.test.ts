import { afterAll, describe, expect, test } from 'vitest';
import { ONLY_USER } from '../../../tools/sim/harm/files.js';
import { harmedRequests } from '../../../tools/sim/harm/oracle.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { providerOf, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const WITH_SPARE = { shop: { 'oak/a': 10, 'elm/b': 5 } };
const IN_TURN = { shop: { 'oak/a': 10, 'elm/b': 10 } };
const EXPECT = { content: { contains: 'at seven' } };
const KEY = 'limits.chatsPerMinute';

const gate = (specs: number | readonly object[], more: Partial<Scenario> = {}) =>
  simulator.run({ rotations: WITH_SPARE, specs: typeof specs === 'number' ? specsOn(SHOP, specs) : specs, ...more });

const paceOf = (chatsPerMinute: unknown, more: object = {}) => ({ file: { limits: { chatsPerMinute }, ...more } });

/** Counts at the provider, where each call lies between the start and the end of its chat. */
function busiestMinute({ gateChats }: Outcome, provider: string) {
  const calls = gateChats.flatMap((chat) => chat.calls.filter(({ member }) => providerOf(member) === provider).map(() => chat));
  return Math.max(
    ...calls.map((first) => calls.filter(({ endMs, sentMs }) => endMs >= first.endMs && sentMs < first.endMs + 59_900).length),
  );
}

const remarksOnPace = ({ document }: Outcome) => document.remarks?.filter((remark) => remark.includes(KEY)) ?? [];

const chatStep = (nth: number, more: object = {}) => ({
  chat: { model: SHOP, prompt: `${QUESTION} Step ${nth}.` },
  expect: EXPECT,
  ...more,
});

const specsWith = (count: number, steps: (nth: number) => readonly object[]) =>
  Array.from({ length: count }, (_, nth) => ({ name: `conversation ${nth}`, as: 'ops', steps: steps(nth) }));

describe('a provider gets at most 40 chats in any minute, and an application beside the run loses nothing', () => {
  const besideApplication = { rateLimits: { oak: 45 }, applications: [{ model: 'oak/a', everyMs: 12_000, isSteady: true }] };
  const asUser = { as: 'admin' };

  test.each<[string, readonly object[], Partial<Scenario>]>([
    ['with a spare', specsOn(SHOP, 15), { balancer: 'plain' }],
    ['with members that take turns', specsOn(SHOP, 12), { rotations: IN_TURN }],
    ['with replies that come at once', specsOn(SHOP, 15), { chatMs: 20 }],
    ['in a full run, whose isolation sends concurrent chats', specsOn(SHOP, 12), { options: { quick: false } }],
    ['through an autoselect', specsOn('autoselect/desk', 10), { autoselects: { desk: ['shop'] } }],
    ['with specs of three chats', specsWith(6, (nth) => [chatStep(nth), chatStep(nth + 10), chatStep(nth + 20)]), {}],
    ['with specs that begin with a read', specsWith(12, (nth) => [{ request: 'GET /version' }, chatStep(nth)]), {}],
    [
      'without a global token, over two routes and a direct model',
      [SHOP, 'rotation/other', 'oak/a'].flatMap((model) =>
        specsOn(model, 3, asUser).map((spec, nth) => ({ ...spec, name: `${model} ${nth}` })),
      ),
      { file: ONLY_USER, rotations: { ...WITH_SPARE, other: { 'oak/a': 1 } } },
    ],
  ])('%s', async (_, specs, more) => {
    const outcome = await gate(specs, { ...besideApplication, ...more });
    expect(outcome.findings).toEqual([]);
    expect(outcome.exitCode).toBe(0);
    expect(harmedRequests(outcome)).toEqual([]);
    expect(busiestMinute(outcome, 'oak')).toBeLessThanOrEqual(40);
    expect(remarksOnPace(outcome)).toHaveLength(1);
  });
});

const threeRoutes = {
  autoselects: { desk: ['shop'], code: ['shop'] },
  file: { ...ONLY_USER, routes: [SHOP, 'autoselect/desk', 'autoselect/code'] },
};

test.each<[string, number, Partial<Scenario>]>([
  ['a small suite', 5, {}],
  ['a file of three routes without a global token', 3, { ...threeRoutes, specs: [] }],
  ['a lab', 15, { file: { isLab: true } }],
  ['a suite within the stated pace', 15, paceOf(500)],
  ['a suite within the pace of each of its providers', 15, paceOf({ oak: 500, elm: 500 })],
])('%s does not wait', async (_, count, more) => {
  const outcome = await gate(count, more);
  expect(outcome.exitCode).toBe(0);
  expect(outcome.seconds).toBeLessThan(15 + 2.5 * count);
  expect(remarksOnPace(outcome)).toEqual([]);
  expect(outcome.plannedPace?.fewestWaitMinutes ?? 0).toBe(0);
});

test('each provider has its own number, and one that is not named has the default', async () => {
  const specs = ['oak/a', 'elm/b'].flatMap((model) => specsOn(model, 20).map((spec, nth) => ({ ...spec, name: `${model} ${nth}` })));
  const outcome = await gate(specs, { chatMs: 100, ...paceOf({ oak: 10 }) });
  expect(outcome.exitCode).toBe(0);
  expect([busiestMinute(outcome, 'oak'), busiestMinute(outcome, 'elm')]).toEqual([10, 40]);
});

test('the default time-out includes the waits of a very low pace, and the plan gives them', async () => {
  const outcome = await gate(6, paceOf(1));
  expect(outcome.exitCode).toBe(0);
  expect(outcome.warnings).toEqual([]);
  expect(outcome.seconds / 60).toBeGreaterThan((outcome.plannedPace?.fewestWaitMinutes ?? 0) - 1);
  expect(outcome.seconds / 60).toBeLessThan((outcome.plannedPace?.usualWaitMinutes ?? 0) + 1);
});

test('a time-out that is too short for the waits gets a warning, and the run is not green', async () => {
  const outcome = await gate(15, { options: { timeoutMs: 50_000 } });
  expect(outcome.warnings).toEqual([expect.stringContaining(KEY)]);
  expect(outcome.exitCode).toBe(2);
  expect(outcome.seconds).toBeLessThan(52);
  expect(remarksOnPace(outcome)).toHaveLength(1);
});

test('a completed chat counts only for the member that served it', async () => {
  const rotations = { shop: { 'oak/a': 10, 'elm/b': 10, 'fir/c': 10 } };
  const outcome = await gate(12, { rotations, balancer: 'plain' });
  expect([outcome.exitCode, outcome.findings]).toEqual([0, []]);
  expect(outcome.seconds).toBeLessThan(100);
  for (const provider of ['oak', 'elm', 'fir']) expect(busiestMinute(outcome, provider)).toBeLessThanOrEqual(40);
});

test.each<[string, Partial<Scenario>, number]>([
  ['members with equal model names', { rotations: { shop: { 'oak/a': 10, 'elm/a': 10 } } }, 40],
  // Resets do not wait.
  ['a member that was passed over', { behaviours: [{ member: 'oak', gives: 400, ifPromptHas: QUESTION }] }, 48],
])('a chat still counts for %s', async (_, more, most) => {
  const outcome = await gate(12, more);
  expect(outcome.exitCode).toBe(0);
  for (const provider of ['oak', 'elm']) expect(busiestMinute(outcome, provider)).toBeLessThanOrEqual(most);
});

test.each([WITH_SPARE, IN_TURN])('the remark on a wait names a number that avoids it: %j', async (rotations) => {
  const outcome = await gate(20, { rotations, balancer: 'plain' });
  const { planned = expect.unreachable() } = outcome.record.ended?.paceWait?.limit ?? {};
  const { enoughPerMinute, fewestMinutes, usualMinutes } = planned;
  expect(remarksOnPace(outcome)).toEqual([
    expect.stringContaining(`40 is only the default. If your providers have ${enoughPerMinute} chats`),
  ]);
  expect(outcome.seconds / 60).toBeGreaterThan(fewestMinutes);
  expect(outcome.seconds / 60).toBeLessThan(usualMinutes + 1);
  expect(remarksOnPace(await gate(20, { rotations, balancer: 'plain', ...paceOf(enoughPerMinute) }))).toEqual([]);
});

test.each([40, { oak: 40 }])('the stated pace %j is not called the default', async (pace) => {
  expect(remarksOnPace(await gate(15, paceOf(pace)))).toEqual([expect.not.stringContaining('default')]);
});

test('a wait counts against no latency limit', async () => {
  const outcome = await gate(specsOn(SHOP, 12, { expect: { ...EXPECT, maxLatencyMs: 2500 } }));
  expect(remarksOnPace(outcome)).toHaveLength(1);
  expect([outcome.exitCode, outcome.findings]).toEqual([0, []]);
});

test('a test waits before its first step, and never before one with `within`', async () => {
  const outcome = await gate(specsWith(10, (nth) => [chatStep(nth), chatStep(nth + 10, { within: '8s', on: 'others' })]));
  expect(remarksOnPace(outcome)).toHaveLength(1);
  expect([outcome.exitCode, outcome.findings]).toEqual([0, []]);
});

test('a reset does not wait', async () => {
  const outcome = await gate(3, { behaviours: [{ member: 'oak', gives: 400, ifPromptHas: QUESTION }], ...paceOf(2) });
  const ofOak = outcome.gateChats.filter(({ calls }) => calls.some(({ member }) => member === 'oak/a'));
  const rejected = ofOak.filter(({ model, status }) => model === 'oak/a' && status !== 200);
  expect(rejected).not.toEqual([]);
  for (const { node, endMs } of rejected)
    expect(ofOak.find((chat) => chat.node === node && chat.sentMs >= endMs)?.sentMs).toBeLessThan(endMs + 1000);
  expect(outcome.cooldowns).toEqual([]);
});
