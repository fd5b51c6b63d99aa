import { afterAll, describe, expect, test } from 'vitest';
import { ONLY_USER } from '../../../tools/sim/harm/files.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Rotation, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const AS_USER = { as: 'admin' };
const THREE = { 'oak/a': 10, 'elm/b': 10, 'fir/c': 10 };
const EQUAL_NAMES = { 'oak/a': 10, 'elm/a': 10, 'fir/a': 10 };
const TWO_MODELS = { 'oak/a': 10, 'oak/b': 10 };
const WITH_SPARE = { 'oak/a': 10, 'elm/a': 5 };

const onSpecs = (member: string, gives: Behaviour['gives']): Behaviour => ({ member, gives, ifPromptHas: QUESTION });

const gate = (shop: Rotation, specCount: number, behaviours: readonly Behaviour[] = [], more: Partial<Scenario> = {}) =>
  simulator.run({ rotations: { shop }, specs: specsOn(SHOP, specCount, AS_USER), behaviours, balancer: 'plain', ...more });

const behindAutoselect = (shop: Rotation): Partial<Scenario> => ({
  rotations: { shop, other: { 'ash/z': 1 } },
  autoselects: { desk: ['shop', 'other'] },
  specs: specsOn('autoselect/desk', 1, AS_USER),
});

const unsentTargets = ({ results }: Outcome) => [
  ...new Set(
    results.filter(({ test, result }) => test.check === 'specs' && result.code === 'withheld').map(({ test }) => test.node ?? 'balancer'),
  ),
];

describe('a healthy suite', () => {
  test.each<[string, Rotation, number, Partial<Scenario>]>([
    ['three members', THREE, 20, {}],
    ['three members with equal model names', EQUAL_NAMES, 10, {}],
    ['streams', EQUAL_NAMES, 6, { specs: specsOn(SHOP, 6, AS_USER, { stream: true }) }],
    ['a run without --quick', THREE, 20, { options: { quick: false } }],
  ])('sends what its plan says, within a tenth: %s', async (_, shop, count, more) => {
    const { exitCode, gateChats, plannedChats } = await gate(shop, count, [], more);
    expect(exitCode).toBe(0);
    expect(Math.abs(gateChats.filter(({ calls }) => calls.length > 0).length / plannedChats - 1)).toBeLessThan(0.1);
  });

  test('sends no more than its plan without a global token', async () => {
    const { exitCode, gateChats, plannedChats } = await gate(THREE, 10, [], { file: ONLY_USER });
    expect(exitCode).toBe(0);
    expect(gateChats.length).toBeLessThanOrEqual(plannedChats);
  });

  test('of three routes costs their own chats, the control chats, and one cached reply for each node', async () => {
    const rotations = { shop: { 'oak/a': 10, 'elm/b': 5 }, desk: { 'elm/b': 10, 'fir/c': 5 }, code: { 'fir/c': 10, 'oak/a': 5 } };
    const routes = Object.keys(rotations).map((id) => ({ id, model: `rotation/${id}`, identities: ['admin'] }));
    const { exitCode, gateChats } = await simulator.run({ rotations, specs: [], balancer: 'plain', file: { routes } });
    expect({ exitCode, chats: gateChats.length }).toEqual({ exitCode: 0, chats: 3 * 4 + 3 * 3 + 3 });
  });

  test('needs few resets of a preferred member that looks like its spare', async () => {
    expect((await gate(WITH_SPARE, 20)).calls.length).toBeLessThanOrEqual(115);
  });

  test('passes on every target with the budget of its plan', async () => {
    const { plannedChats } = await gate(EQUAL_NAMES, 10);
    const outcome = await gate(EQUAL_NAMES, 10, [], { file: { budget: { completions: plannedChats } } });
    expect([outcome.exitCode, unsentTargets(outcome)]).toEqual([0, []]);
  });

  test.each<[string, number, Partial<Scenario>, string]>([
    ['budget', 1, { file: { budget: { completions: 12 } } }, 'Raise the budget'],
    ['time', 10, { options: { timeoutMs: 19_000 } }, '--timeout'],
  ])('has no result with no %s for the members', async (_, count, more, hint) => {
    const { exitCode, document } = await gate(EQUAL_NAMES, count, [], { balancer: 'none', ...more });
    expect(exitCode).toBe(2);
    expect(document.inconclusive).toContainEqual(expect.objectContaining({ check: 'specs', hint: expect.stringContaining(hint) }));
  });

  test('sends the prompt of a user to no member before that user has completed a direct chat', async () => {
    const { record } = await gate(THREE, 2);
    const chats = record.observations.filter(({ question }) => question.kind === 'http' && question.chat !== undefined);
    const ofUser = chats.find(({ question }) => question.factors.identity === 'admin') ?? expect.unreachable();
    const ofSpec = chats.find(({ question }) => question.step !== undefined) ?? expect.unreachable();
    expect(ofUser.question).not.toHaveProperty('step');
    expect(ofSpec.atMs).toBeGreaterThanOrEqual(ofUser.atMs + ofUser.durationMs);
  });
});

describe('a wrong member', () => {
  test.each<[string, Rotation, string, Partial<Scenario>?]>([
    ['has the first turn', EQUAL_NAMES, 'oak'],
    ['has the second turn', EQUAL_NAMES, 'elm'],
    ['is the first model of its provider', TWO_MODELS, 'oak/a'],
    ['is the second model of its provider', TWO_MODELS, 'oak/b'],
    ['has a slash in its model', { 'oak/meta/a': 10, 'elm/meta/b': 10 }, 'elm'],
    ['lacks a content flag', { 'oak/a': { weight: 10, privacy: true }, 'elm/a': 10 }, 'elm'],
    ['is behind an autoselect of two rotations', THREE, 'fir', behindAutoselect(THREE)],
  ])('is named if it %s', async (_, shop, member, more = {}) => {
    const findings = [{ id: 'spec-fails-on-component', culprits: [{ factor: 'provider', level: member.split('/')[0] }] }];
    expect(await gate(shop, 1, [onSpecs(member, 'wrong')], more)).toMatchObject({ exitCode: 1, findings });
  });

  test.each(['oak', 'fir'])('that no response names gives the same finding: %s', async (member) => {
    const { findings } = await gate(EQUAL_NAMES, 1, [onSpecs(member, 'wrong')], behindAutoselect(EQUAL_NAMES));
    expect(findings).toMatchObject([{ id: 'spec-fails' }]);
  });

  test('is not suspected if all members are wrong', async () => {
    const { findings } = await gate(
      THREE,
      1,
      Object.keys(THREE).map((member) => onSpecs(member, 'wrong')),
    );
    expect(findings).toMatchObject([{ id: 'spec-fails' }]);
  });

  test('is reached by the second of two steps, although two members take turns', async () => {
    const steps = ['first', 'second'].map((word) => ({
      chat: { model: SHOP, prompt: `${QUESTION} ${word}` },
      expect: { content: { contains: 'seven' } },
    }));
    const wrong = { ...onSpecs('oak', 'wrong'), ifPromptHas: 'second' };
    const { exitCode } = await gate({ 'oak/a': 10, 'elm/a': 10 }, 1, [wrong], {
      balancer: 'none',
      specs: [{ name: 's', as: 'ops', steps }],
    });
    expect(exitCode).toBe(1);
  });
});

describe('a member that returns an error', () => {
  test.each<[string, Rotation, Behaviour, string[]]>([
    ['400', EQUAL_NAMES, onSpecs('elm', 400), []],
    ['400 on one node', EQUAL_NAMES, { ...onSpecs('elm', 400), nodes: ['n1'] }, []],
    ['400 before a spare that looks like it', WITH_SPARE, onSpecs('oak', 400), []],
    ['401', EQUAL_NAMES, onSpecs('elm', 401), []],
    ['404 for the first of two models', TWO_MODELS, { member: 'oak/a', gives: 404 }, []],
    ['500 as an unused spare', WITH_SPARE, { member: 'elm', gives: 500 }, []],
  ])('enters no cooldown with %s', async (_, shop, behaviour, unsent) => {
    const outcome = await gate(shop, 4, [behaviour]);
    expect([outcome.exitCode, outcome.cooldowns, unsentTargets(outcome)]).toEqual([0, [], unsent]);
  });

  test('enters no cooldown with 401 on the only node, which still gets every spec', async () => {
    const outcome = await gate(EQUAL_NAMES, 4, [onSpecs('elm', 401)], { nodes: 1, balancer: 'none' });
    expect([outcome.exitCode, outcome.cooldowns, unsentTargets(outcome)]).toEqual([0, [], []]);
    expect(outcome.findings).toMatchObject([{ id: 'provider-rejects-calls' }]);
  });

  test('fails the spec if all members do, although each has failed on another node', async () => {
    const behaviours = Object.keys(THREE).map((member) => onSpecs(member, 500));
    expect((await gate(THREE, 1, behaviours, { specs: specsOn(SHOP, 1) })).exitCode).toBe(1);
  });

  test('lets a spec reach a dead spare through each node', async () => {
    const outcome = await gate(WITH_SPARE, 1, [{ member: 'elm', gives: 500 }, onSpecs('oak', 400)]);
    expect([outcome.exitCode, unsentTargets(outcome)]).toEqual([1, ['balancer']]);
  });

  test('is named once its rate limit is used up, and gets one chat more on each node at most', async () => {
    const { exitCode, cooldowns, gateChats, findings } = await gate(EQUAL_NAMES, 6, [{ member: 'elm', gives: 429, afterCalls: 6 }]);
    const limited = gateChats.filter(({ calls }) => calls.some(({ gave }) => gave === 429)).map(({ node }) => node);
    expect({ exitCode, cooldowns, limited: limited.toSorted() }).toEqual({ exitCode: 1, cooldowns: [], limited: ['n1', 'n2', 'n3'] });
    expect(findings).toMatchObject([{ culprits: [{ factor: 'provider', level: 'elm' }] }]);
  });
});

describe('a provider with two models whose control chat fails', () => {
  const WITH_OTHER = { ...TWO_MODELS, 'elm/a': 10 };
  const asSpare = { rotations: { shop: { 'elm/a': 10, 'oak/a': 5 }, other: { 'oak/b': 1 } } };

  test.each<[string, Rotation, Behaviour, number, Partial<Scenario>?]>([
    ['one model returns a plain 400', WITH_OTHER, { member: 'oak/a', gives: 400 }, 0],
    ['one model returns 500, so that its route is not called', TWO_MODELS, { member: 'oak/a', gives: 500 }, 1],
    ['the same beside a working provider', WITH_OTHER, { member: 'oak/a', gives: 500 }, 2],
    ['the model of a spare returns 500', {}, { member: 'oak/a', gives: 500 }, 0, asSpare],
    ['a spare is down with both models', {}, { member: 'oak', gives: 500 }, 0, asSpare],
    ['a spare rejects the built-in chat with both models', {}, { member: 'oak', gives: 400 }, 0, asSpare],
    ['the key of the first node is wrong', TWO_MODELS, { member: 'oak', gives: 401, nodes: ['n1'] }, 1],
    ['the key of the last node is wrong', TWO_MODELS, { member: 'oak', gives: 401, nodes: ['n3'] }, 1],
    ['the keys of all nodes but the last are wrong', TWO_MODELS, { member: 'oak', gives: 401, nodes: ['n1', 'n2'] }, 1],
  ])('enters no cooldown if %s', async (_, shop, behaviour, exitCode, more) => {
    const outcome = await gate(shop, 2, [behaviour], more);
    expect(outcome).toMatchObject({ exitCode, cooldowns: [] });
    expect(outcome.findings.flatMap(({ culprits }) => culprits)).toContainEqual({ factor: 'provider', level: 'oak' });
  });

  test('has its route called despite the 500 of one model if harm is allowed', async () => {
    const outcome = await gate(WITH_OTHER, 1, [{ member: 'oak/a', gives: 500 }], { options: { allow: ['spends', 'harm'] } });
    expect(unsentTargets(outcome)).toEqual([]);
  });
});

test('one 500 beside a dead spare is one sample, and blames no node', async () => {
  const behaviours = [
    { member: 'fir', gives: 401 },
    { member: 'elm', gives: 500, nodes: ['n2'], times: 3 },
  ];
  const { exitCode, findings } = await gate({ ...THREE, 'fir/c': 5 }, 1, behaviours, { balancer: 'none' });
  expect(exitCode).toBe(0);
  expect(findings.flatMap(({ culprits }) => culprits.map(({ factor }) => factor))).not.toContain('node');
});

describe('a finding', () => {
  const IN_TURN = { 'oak/a': 10, 'elm/b': 10 };
  const LIMIT = { maxLatencyMs: 2000 };
  const lateOnOneNode: Behaviour = { member: 'elm', gives: 'right', takesMs: 3500, nodes: ['n2'] };

  test.each<[string, Rotation, RegExp]>([
    ['the member whose model a wrong reply reports', { 'elm/large': 10, 'oak/big': 5 }, /by elm$/],
    ['both members if they have equal model names', { 'elm/big': 10, 'oak/big': 5 }, /by elm or oak$/],
  ])('names in its evidence %s', async (_, shop, writers) => {
    const { findings } = await gate(shop, 1, [onSpecs('elm', 'wrong'), onSpecs('oak', 'wrong')]);
    expect(findings.flatMap(({ evidence }) => evidence.facts)).toContainEqual(expect.stringMatching(writers));
  });

  test.each<[string, Behaviour]>([
    ['every chat', { member: 'elm', gives: 403 }],
    ["only the specs' chats", onSpecs('elm', 403)],
  ])('advises no change of route policy if a provider denies %s', async (_, behaviour) => {
    const { findings } = await gate(IN_TURN, 1, [behaviour]);
    expect(findings).toMatchObject([{ id: 'provider-rejects-calls', fix: null, firstCheck: expect.not.stringContaining('weight') }]);
  });

  test.each<[string, Partial<Scenario>]>([
    ['specs', { specs: specsOn(SHOP, 2, { expect: LIMIT }) }],
    ['a route', { specs: [], file: { routes: [{ id: 'shop', model: SHOP, expect: LIMIT }] } }],
  ])('about %s points first to the provider if only one member is late on a node', async (_, declared) => {
    const { findings } = await gate(IN_TURN, 0, [lateOnOneNode], { ...declared, balancer: 'none' });
    expect(findings).toMatchObject([{ culprits: [{ factor: 'node', level: 'n2' }] }]);
    expect(/provider|CPU|load/.exec(findings[0]?.firstCheck ?? '')?.[0]).toBe('provider');
  });
});
