import { afterAll, describe, expect, test } from 'vitest';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const ALONE = { shop: { 'oak/big': 10 } };
const WITH_SPARE = { shop: { 'oak/big': 10, 'elm/small': 5 } };
const IN_TURN = { shop: { 'oak/big': 10, 'elm/small': 10 } };

const suspectsOf = ({ findings }: Outcome) => findings.flatMap(({ culprits }) => culprits.map(({ level }) => level));

describe('the error of a provider has no innocent suspect', () => {
  const failingStreams = {
    rotations: IN_TURN,
    specs: specsOn(SHOP, 1, {}, { stream: true }),
    behaviours: [{ member: 'elm', gives: 500, onlyInStreams: true }],
  };
  const lateRejection = (afterCalls: number): readonly Behaviour[] => [{ member: 'oak', gives: 400, ifPromptHas: QUESTION, afterCalls }];

  test.each<[string, Scenario, string]>([
    ['the balancer gets the turn of a broken member', { ...failingStreams, balancer: 'plain' }, 'elm'],
    ['the balancer names its node', { ...failingStreams, nodes: 2, balancer: 'names-node' }, 'elm'],
    [
      'the provider fails once the nodes have passed',
      { rotations: ALONE, balancer: 'plain', specs: specsOn('oak/big', 1), behaviours: lateRejection(3) },
      'oak',
    ],
  ])('%s', async (_, scenario, provider) => {
    const outcome = await simulator.run(scenario);
    expect(outcome.results.some(({ test, result }) => test.entry === 'balancer' && result.status === 'fail')).toBe(true);
    expect(suspectsOf(outcome)).toEqual([provider]);
    expect(outcome.exitCode).toBe(1);
  });

  test('the error of a rotation lists an inner rotation', async () => {
    const outcome = await simulator.run({
      nodes: 1,
      rotations: { shop: { 'oak/big': 10, 'rotation/inner': 10 }, inner: { 'oak/small': 10 } },
      specs: specsOn(SHOP, 2),
      behaviours: [{ member: 'oak', gives: 'cut' }],
      applications: [{ model: SHOP, everyMs: 2000 }],
    });
    expect(JSON.stringify(outcome.record.observations)).toContain('• rotation: ');
    expect(suspectsOf(outcome)).toEqual(['oak']);
  });
});

describe('on the only node', () => {
  const gate = (behaviour: Omit<Behaviour, 'member'>, rotations: Scenario['rotations'] = WITH_SPARE) =>
    simulator.run({ nodes: 1, rotations, specs: specsOn(SHOP, 3), behaviours: [{ member: 'oak', ...behaviour }] });

  test.each<[string, Scenario['rotations']]>([
    ['beside a spare', WITH_SPARE],
    ['without a spare', ALONE],
    ['of a member that takes turns', IN_TURN],
  ])('one 429 %s leaves the gate without a result', async (_, rotations) => {
    const outcome = await gate({ gives: 429, ifPromptHas: 'Case 2', times: 3 }, rotations);
    expect(outcome).toMatchObject({ exitCode: 2, findings: [{ severity: 'warning', culprits: [{ level: 'oak' }] }], cooldowns: [] });
  });

  test.each<[string, Omit<Behaviour, 'member'>]>([
    ['429 for every chat', { gives: 429 }],
    ['500 for one spec', { gives: 500, ifPromptHas: 'Case 2' }],
  ])('%s is an error of the provider', async (_, behaviour) => {
    const outcome = await gate(behaviour, ALONE);
    expect(suspectsOf(outcome)).toEqual(['oak']);
    expect(outcome.exitCode).toBe(1);
  });
});

describe('the first check names the pace', () => {
  const LOWER = /^Lower the pace of the run: set `limits.chatsPerMinute` well below \d+ for oak\./;
  async function firstCheck(rotations: Scenario['rotations'], gives: number, afterCalls: number) {
    const { findings, cooldowns } = await simulator.run({
      rotations,
      specs: specsOn(SHOP, 2),
      behaviours: [{ member: 'oak', gives, afterCalls }],
    });
    return { text: findings[0]?.firstCheck ?? expect.unreachable('the run has no finding'), cooldowns };
  }

  test('after a 429 that the chats of the run can explain', async () => {
    expect((await firstCheck(WITH_SPARE, 429, 4)).text).toMatch(LOWER);
  });

  test('if that 429 has started a cooldown', async () => {
    expect(await firstCheck(ALONE, 429, 9)).toEqual({ text: expect.stringMatching(LOWER), cooldowns: ['oak'] });
  });

  test('as a possibility, if a spare has hidden the error that started a cooldown', async () => {
    expect((await firstCheck(WITH_SPARE, 429, 9)).text).toContain('If the error was a 429, lower the pace of the run');
  });

  test.each([
    ['for a provider that serves no chat', 429, 0],
    ['after another error', 500, 4],
  ])('but not %s', async (_, gives, afterCalls) => {
    expect((await firstCheck(WITH_SPARE, gives, afterCalls)).text).not.toContain('chatsPerMinute');
  });
});
