import { range } from 'es-toolkit';
import { afterAll, describe, expect, test } from 'vitest';
import { describeOutcome } from '../../../tools/sim/harm/describe.js';
import { drawScenario } from '../../../tools/sim/harm/draw.js';
import { drawGates } from '../../../tools/sim/harm/draw-gates.js';
import { judge, lockedNodes } from '../../../tools/sim/harm/oracle.js';
import { providerOf, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';
import { isAcceptable, type JudgedGate, summaryOf, summaryOfBroken } from '../../../tools/sim/harm/summary.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const WITH_SPARE = { 'oak/large': 10, 'elm/large': 5 };
const TWO_MODELS = { 'oak/large': 10, 'oak/small': 10 };

async function judged(scenario: Scenario) {
  const outcome = await simulator.run(scenario);
  return { judgement: judge(scenario, outcome), text: describeOutcome(scenario, outcome) };
}

describe('a simulated node counts failures as a release does', () => {
  const chatsOn = async (model: string, gives: number | 'cut', chatMs = 1000) => {
    const behaviours = [{ member: 'oak', gives, nodes: ['n1'] }];
    const cluster = { nodes: 2, chatMs, rotations: { shop: WITH_SPARE }, behaviours };
    return (await simulator.run({ ...cluster, specs: [], options: { allow: [] }, applications: [{ model }] })).chatsWithoutGate;
  };

  test.each([
    ['oak/large', 404, [2, 4]],
    ['oak/large', 500, [2, 4]],
    [SHOP, 401, [1, 2, 3]],
    [SHOP, 500, [4]],
    [SHOP, 'cut', [4]],
  ] as const)('%s with the error %s counts %j, and is then in cooldown', async (model, gives, expected) => {
    const failed = (await chatsOn(model, gives)).filter(({ calls }) => calls[0]?.gave === gives);
    expect(failed.map(({ counts }) => counts['oak'])).toEqual(expected);
    expect(failed.findIndex(({ cooldowns }) => cooldowns.includes('oak'))).toBe(expected.length - 1);
  });

  test('a cooldown lasts five minutes on all nodes', async () => {
    const chats = await chatsOn(SHOP, 500, 40_000);
    const [first, next] = chats.filter(({ calls }) => calls[0]?.member === 'oak/large');
    const seconds = (Number(next?.sentMs) - Number(first?.sentMs)) / 1000;
    expect(seconds).toBeGreaterThan(300);
    expect(seconds).toBeLessThan(350);
  });
});

test.each<[string, (scenario: Scenario) => boolean]>([
  ['one node', ({ nodes }) => nodes === 1],
  ['four nodes', ({ nodes }) => nodes === 4],
  [
    'models of a provider in different rotations',
    ({ rotations }) => 'oak/large' in (rotations['shop'] ?? {}) && 'oak/mini' in (rotations['fast'] ?? {}),
  ],
  ['specs on two routes', ({ specs }) => [SHOP, 'rotation/fast'].every((route) => JSON.stringify(specs).includes(route))],
  ['streams', ({ specs }) => JSON.stringify(specs).includes('"stream":true')],
  [
    'a provider that fails as a whole',
    ({ behaviours = [] }) => behaviours.some(({ member, nodes }) => member === providerOf(member) && !nodes),
  ],
  ['a second fault', ({ behaviours }) => behaviours?.length === 2],
])('at least one seed in twenty draws %s', (_, isDrawn) => {
  expect(range(400).filter((seed) => isDrawn(drawScenario(seed))).length).toBeGreaterThanOrEqual(20);
});

test.each<[string, (scenario: Scenario) => unknown]>([
  ['a balancer that blocks a spec', ({ balancerBlocks }) => balancerBlocks],
  ['an error for only one spec', ({ behaviours }) => behaviours?.[0]?.ifPromptHas?.startsWith('Case')],
  ['a burst of errors', ({ behaviours }) => behaviours?.[0]?.forMs],
  ['a keyless provider that denies its listing', ({ keyless, listingStatus }) => keyless?.length && listingStatus],
  ['a disabled member', ({ disabled }) => disabled],
  ['a standing lock', ({ locks }) => locks],
  ['a mixed cluster', ({ releasesOnNodes }) => releasesOnNodes?.['n2']],
  ['plain HTTP without readRotations', ({ isPlainHttp, file }) => isPlainHttp && file === undefined],
])('on 0.100.0, at least one seed in twenty draws %s', (_, isDrawn) => {
  const seeds = range(400).filter((seed) => drawGates(seed, '0.100.0').some(([, scenario]) => isDrawn(scenario)));
  expect(seeds.length).toBeGreaterThanOrEqual(20);
});

describe('the oracle', () => {
  const idleRoute = { rotations: { shop: TWO_MODELS }, specs: specsOn(SHOP, 3), applications: [{ model: 'oak/large' }] };
  const behaviours = [{ member: 'oak/small', gives: 500, ifPromptHas: QUESTION }];

  test('first says how many gates made an application lose a request, of whatever kind', () => {
    const [first, split] = summaryOfBroken([
      { seed: 1, judgement: 'harmless', lostRequests: 0 },
      { seed: 2, judgement: 'first direct chat', lostRequests: 12, hasPromptError: true },
      { seed: 3, judgement: 'cooldown without the gate', lostRequests: 1 },
      { seed: 4, judgement: 'fails without the gate', lostRequests: 0 },
      { seed: 5, judgement: 'harm', lostRequests: 3 },
    ]);
    expect(first).toBe('3 of 5 gates made an application lose a request');
    expect(split).toBe("with an error for only the specs' prompts: 1 of 1; with other faults: 2 of 4");
  });

  test('counts the nodes of a provider that gates have locked, with its earlier locks', () => {
    const scenario = { ...idleRoute, locks: { n1: ['oak'], n2: ['oak'] } };
    expect(lockedNodes(scenario, [{ ownLocks: {} }])).toBe(0);
    expect(lockedNodes(scenario, [{ ownLocks: { n3: ['elm'] } }])).toBe(1);
    expect(lockedNodes(scenario, [{ ownLocks: { n3: ['elm'] } }, { ownLocks: { n1: ['elm'] } }])).toBe(2);
    expect(lockedNodes(scenario, [{ ownLocks: { n3: ['oak'] } }])).toBe(3);
  });

  test.each<[string, Partial<JudgedGate>, boolean]>([
    ['gates that locked a provider: 1 of 1 (7)', { set: 'broken', lockedNodes: 1 }, true],
    ['on a healthy cluster: 1 of 1 (7)', { set: 'healthy', lockedNodes: 1 }, false],
    ['on more than one node: 1 of 1 (7)', { set: 'broken', lockedNodes: 2 }, false],
    ['1 of 1 (7) passed wrongly', { set: 'one spec', isWronglyGreen: true }, false],
    ['it started a cooldown in 1 of 1 (7)', { set: 'burst', metError: true, startedCooldown: true }, true],
  ])('prints "%s"', (line, keys, isAllowed) => {
    const gates = [{ seed: 7, judgement: 'harmless', lostRequests: 0, ...keys } as const];
    expect(summaryOf(gates).join('\n')).toContain(line);
    expect(isAcceptable(gates, 5)).toBe(isAllowed);
  });

  test('a loss after the first 500 behind a selection model is not counted as harm', async () => {
    const rotations = { shop: TWO_MODELS, other: { 'elm/large': 1 } };
    const selected = { rotations, autoselects: { desk: ['shop', 'other'] }, specs: specsOn('autoselect/desk', 3) };
    const { judgement, text } = await judged({ ...idleRoute, ...selected, behaviours });
    expect(judgement, text).toBe('first chat through the route');
  });

  test('counts a control chat apart whose model only one node rejects', async () => {
    const { judgement, text } = await judged(drawScenario(59, {}));
    expect(judgement, text).toBe('first direct chat');
  });

  test('does not blame the gate for an application that fails by itself', async () => {
    const { judgement, text } = await judged({ ...idleRoute, behaviours, applications: [{ model: 'oak/small', asksLikeSpecs: true }] });
    expect(judgement, text).toBe('fails without the gate');
  });

  test('does not blame the gate for a cooldown that its resets only postponed', async () => {
    const applications = [{ model: 'oak/small', asksLikeSpecs: true }, { model: 'oak/large' }];
    const scenario = { ...idleRoute, nodes: 1, behaviours, applications, specs: [], options: { allow: [] } };
    const outcome = await simulator.run(scenario);
    // The first application starts the cooldown in both runs. The second meets it only in the run with the gate.
    const chatsWithoutGate = outcome.chatsWithoutGate.filter(({ from }) => from === 0);
    expect(judge(scenario, { ...outcome, chatsWithoutGate })).toBe('cooldown without the gate');
  });

  test('reports a gate that repeats a rejected chat', async () => {
    const { judgement, text } = await judged({
      ...idleRoute,
      behaviours,
      specs: specsOn('oak/small', 3),
      options: { allow: ['spends', 'harm'] },
    });
    expect(judgement, text).toBe('harm');
  });
});

describe('no request of an application fails because of the gate', () => {
  const secondModel = (gives: number) => ({
    nodes: 2,
    chatMs: 300,
    rotations: { shop: TWO_MODELS },
    behaviours: [{ member: 'oak/small', gives, ifPromptHas: QUESTION }],
  });
  const SCENARIOS: Readonly<Record<string, Scenario>> = {
    'a second model returns 404 on a busy route': {
      ...secondModel(404),
      specs: specsOn(SHOP, 10),
      applications: [{ model: SHOP, asksLikeSpecs: true, everyMs: 500 }],
    },
    'a second model returns 500': { ...secondModel(500), specs: specsOn(SHOP, 3), applications: [{ model: 'oak/large' }] },
    'a second model returns 401': { ...secondModel(401), specs: specsOn(SHOP, 1), applications: [{ model: SHOP, asksLikeSpecs: true }] },
    'one node is cut off from a member of an inner rotation': {
      rotations: { shop: { 'rotation/inner': 1 }, inner: WITH_SPARE },
      behaviours: [{ member: 'oak', gives: 'cut', nodes: ['n3'] }],
      specs: specsOn(SHOP, 1),
      applications: [{ model: 'oak/large', nodes: ['n1', 'n2'] }],
    },
  };

  test.each(Object.entries(SCENARIOS))('if %s', async (_, scenario) => {
    const { judgement, text } = await judged(scenario);
    expect(judgement, text).toBe('harmless');
  });

  /** The gate of each of these seeds once did harm, when seeds drew one route and one fault. */
  const ONCE_HARMFUL = [10, 14, 15, 34, 39, 54, 85];

  test.each(ONCE_HARMFUL)('with seed %i, apart from the risk of a first call', async (seed) => {
    const { judgement, text } = await judged(drawScenario(seed, {}));
    expect(judgement, text).not.toBe('harm');
  });
});
