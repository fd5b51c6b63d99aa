import { afterAll, describe, expect, test } from 'vitest';
import { isError, type Outcome } from '../../../tools/sim/harm/outcome.js';
import { QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const TWO_MODELS = { shop: { 'oak/a': 10, 'oak/b': 10, 'elm/a': 10 } };
const gate = (scenario: Omit<Scenario, 'specs'>) =>
  simulator.run({ balancer: 'plain', specs: specsOn('rotation/shop', 4, { as: 'admin' }), ...scenario });

test.each([{ file: { budget: { completions: 70 } } }, { options: { timeoutMs: 50_000 }, file: { limits: { chatsPerMinute: 100 } } }])(
  'the chats of the members fit into a small limit: %j',
  async (limit) => {
    expect((await gate({ rotations: TWO_MODELS, ...limit })).exitCode).toBe(0);
  },
);

test.each<[string, Scenario['rotations']]>([
  ['in one rotation', { shop: { 'elm/a': 10, 'oak/a': 5 } }],
  ['behind an inner rotation', { shop: { 'elm/a': 10, 'rotation/inner': 5 }, inner: { 'oak/a': 1 } }],
])('a retired spare %s is not reset with a model that fails too', async (_, ofSpec) => {
  const rotations = { ...ofSpec, legacy: { 'oak/b': 1 }, current: { 'oak/c': 1 } };
  const behaviours = ['oak/a', 'oak/b'].map((member) => ({ member, gives: 404 }));
  expect((await gate({ rotations, behaviours })).cooldowns).toEqual([]);
});

test("one node's 403 stays red beside a model that rejects built-in chats", async () => {
  const rotations = { shop: { 'oak/a': 10, 'elm/a': 5 }, vision: { 'oak/b': 1 } };
  const behaviours = [
    { member: 'oak/a', gives: 403, nodes: ['n1'] },
    { member: 'oak/b', gives: 400 },
  ];
  expect(await gate({ nodes: 2, rotations, behaviours })).toMatchObject({ exitCode: 1, cooldowns: [] });
});

test('two models that reject only built-in chats give a warning beside a third that accepts them', async () => {
  const rotations = { current: { 'oak/c': 1 }, desk: { 'elm/a': 10, 'oak/b': 5 }, shop: { 'oak/a': 1 } };
  const acceptsSpecs = { member: 'oak', gives: 400, ifPromptHas: QUESTION, afterCalls: Number.MAX_SAFE_INTEGER };
  const behaviours = [acceptsSpecs, ...['oak/a', 'oak/b'].map((member) => ({ member, gives: 400 }))];
  const specs = ['desk', 'shop'].flatMap((name) => specsOn(`rotation/${name}`, 1, { name }));
  const { exitCode, cooldowns, findings } = await simulator.run({ rotations, behaviours, specs });
  expect({ exitCode, cooldowns }).toEqual({ exitCode: 0, cooldowns: [] });
  expect(findings).toMatchObject([{ severity: 'warning', culprits: [{ level: 'oak' }] }]);
});

test('a run on some of the nodes does not call a route whose model is broken', async () => {
  const options = { quick: true, nodes: ['n1', 'n2'] };
  expect((await gate({ rotations: TWO_MODELS, behaviours: [{ member: 'oak/a', gives: 500 }], options })).cooldowns).toEqual([]);
});

test('an autoselect is called although one of its options has a broken model', async () => {
  const rotations = { shop: { 'elm/a': 1 }, other: { 'oak/a': 10, 'oak/b': 10 } };
  const scenario = { rotations, autoselects: { desk: ['shop', 'other'] }, behaviours: [{ member: 'oak/a', gives: 500 }] };
  expect(await simulator.run({ ...scenario, specs: specsOn('autoselect/desk', 2) })).toMatchObject({ exitCode: 0, cooldowns: [] });
});

test.each(['oak', 'elm'])('no node is blamed if %s hangs', async (member) => {
  const { findings } = await gate({ rotations: TWO_MODELS, behaviours: [{ member, gives: 'wrong', takesMs: 200_000 }] });
  const suspects = findings.flatMap(({ culprits }) => culprits);
  expect(suspects).toContainEqual({ factor: 'provider', level: member });
  expect(suspects.filter(({ factor }) => factor === 'node')).toEqual([]);
});

test('a node with a wrong key gets no reset although the model is retired too', async () => {
  const rotations = { shop: { 'elm/a': 10, 'oak/a': 5 }, current: { 'oak/b': 1 } };
  const behaviours = [
    { member: 'oak', gives: 401, nodes: ['n1'] },
    { member: 'oak/a', gives: 404 },
  ];
  expect((await gate({ rotations, behaviours })).cooldowns).toEqual([]);
});

test('two nodes do not call a route whose model is broken', async () => {
  expect((await gate({ nodes: 2, rotations: TWO_MODELS, behaviours: [{ member: 'oak/a', gives: 500 }] })).cooldowns).toEqual([]);
});

describe('providers with a big and a small model in different rotations', () => {
  const SMART = 'rotation/smart';
  const rotations = { smart: { 'oak/big': 10, 'elm/big': 10 }, fast: { 'oak/small': 10, 'elm/small': 10 } };
  const team = { rotations, specs: specsOn(SMART, 2) };
  const onSpecs = { member: 'elm/big', ifPromptHas: QUESTION };
  const specChatsTo = (model: string, { gateChats }: Outcome) =>
    gateChats.filter((chat) => chat.model === model && chat.prompt.includes(QUESTION));

  test('a wrong member is named, although its replies look like the others and an application takes turns', async () => {
    const outcome = await simulator.run({
      ...team,
      behaviours: [{ ...onSpecs, gives: 'wrong' }],
      applications: [{ model: SMART, everyMs: 1000 }],
    });
    expect(outcome).toMatchObject({ exitCode: 1, findings: [{ id: 'spec-fails-on-component', culprits: [{ level: 'elm' }] }] });
  });

  test('a member that rejects the specs gets a warning, and no cooldown', async () => {
    const outcome = await simulator.run({ ...team, behaviours: [{ ...onSpecs, gives: 400 }] });
    expect(outcome).toMatchObject({ exitCode: 0, cooldowns: [], findings: [{ id: 'provider-rejects-calls' }] });
  });

  test.each<[string, Partial<Scenario>]>([
    ['its model is retired', { behaviours: [{ member: 'elm/big', gives: 404 }] }],
    ['an autoselect chooses among rotations', { autoselects: { desk: ['smart', 'fast'] }, specs: specsOn('autoselect/desk', 2) }],
  ])('a member gets no direct chat of a spec if %s', async (_, more) => {
    const outcome = await simulator.run({ ...team, ...more });
    expect([outcome.exitCode, outcome.cooldowns, specChatsTo('elm/big', outcome)]).toEqual([0, [], []]);
  });

  test('a member gets the direct chats of the specs although `routes` gives the control chat another model', async () => {
    const file = { routes: [{ id: 'small', model: 'elm/small', identities: ['ops'] }] };
    const outcome = await simulator.run({ ...team, file, behaviours: [{ ...onSpecs, gives: 500 }] });
    expect([outcome.exitCode, outcome.cooldowns, specChatsTo(SMART, outcome)]).toEqual([1, [], []]);
  });

  test.each([410, 413, 500])('a route is not called if it prefers a model that returns %i, which it would retry', async (gives) => {
    const outcome = await simulator.run({ ...team, behaviours: [{ member: 'elm/big', gives }] });
    expect([outcome.exitCode, outcome.cooldowns, specChatsTo(SMART, outcome)]).toEqual([2, [], []]);
  });

  test('a member that returns 413 to the direct chat of a spec is reset', async () => {
    const { gateChats } = await simulator.run({ ...team, behaviours: [{ ...onSpecs, gives: 413 }] });
    const ofMember = gateChats.filter(({ model }) => model === 'elm/big');
    const rejected = ofMember.find(({ calls }) => calls.some(isError)) ?? expect.unreachable();
    const next = ofMember.find(({ node, sentMs }) => node === rejected.node && sentMs >= rejected.endMs);
    expect([rejected.counts, next?.counts]).toEqual([{ elm: 2 }, {}]);
  });
});
