import { range } from 'es-toolkit';
import { afterAll, describe, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { assessOnItsDay } from '../../../packages/aisbf-check/src/run/assess.js';
import { areTestedAgain, passedTests, testsThatShow } from '../../../packages/aisbf-check/src/run/tested-again.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const WITH_SPARE = { shop: { 'oak/big': 10, 'elm/small': 5 } };
/** The first choice fails each chat through the rotation, and no direct one. */
const CAPPED = { shop: { 'oak/big': { weight: 10, max_request_tokens: 3 }, 'elm/small': 5 } };
const ON_N2 = { rotationsOnNodes: { n2: CAPPED } };
const REJECTS_ON_N2: Behaviour = { member: 'oak', gives: 400, nodes: ['n2'], ifPromptHas: QUESTION };
const routesOn = (expect: object) => ({ specs: [], file: { routes: [{ id: 'shop', model: SHOP, expect }] } });

const gate = (more: Partial<Scenario>) => simulator.run({ rotations: WITH_SPARE, specs: specsOn(SHOP, 2), ...more });

const namesOf = ({ findings }: Outcome) =>
  findings.map(({ severity, id, culprits }) => `${severity} ${id} ${culprits.map(({ level }) => level)}`);
const repeatsIn = ({ record }: Outcome) =>
  record.observations.flatMap(({ question, outcome }) =>
    question.kind === 'http' && question.chat?.repeatsFailover ? `${question.factors.node} ${outcome.kind}` : [],
  );

const ERROR = 'error node-cannot-reach-provider n2,oak';
const WARNING = 'warning provider-rejects-calls oak';

describe('a node that gives two tests to a spare, and a repeat too, gets an error', () => {
  test.each<[string, Partial<Scenario>]>([
    ['its rotation has a limit', ON_N2],
    ['with streams and a balancer', { ...ON_N2, balancer: 'names-node', specs: specsOn(SHOP, 3, {}, { stream: true }) }],
    ['for an entry of routes', { ...ON_N2, ...routesOn({ prompt: QUESTION }) }],
    ['for the built-in prompt', { ...ON_N2, ...routesOn({}) }],
    [
      'the spare is a model of the same provider',
      { rotations: { shop: { 'oak/big': 10, 'oak/big-mini': 5 } }, behaviours: [{ ...REJECTS_ON_N2, member: 'oak/big' }] },
    ],
  ])('%s', async (_, scenario) => {
    const outcome = await gate(scenario);
    expect(namesOf(outcome)).toEqual([ERROR]);
    expect(repeatsIn(outcome)).toEqual(['n2 answered']);
    expect(outcome).toMatchObject({ exitCode: 1, cooldowns: [] });
    expect(outcome.gateChats.findLast(({ node }) => node === 'n2')?.counts).toEqual({});
  });

  test('it replaces the warning about the member, and keeps its error', async () => {
    const outcome = await gate({ behaviours: [REJECTS_ON_N2] });
    expect(namesOf(outcome)).toEqual([ERROR]);
    expect(outcome.findings[0]?.evidence.facts).toContain('oak/big, for spec "question 1": Error code: 400 - Bad Request');
  });

  test('each such node gets its own', async () => {
    const outcome = await gate({ rotationsOnNodes: { n2: CAPPED, n3: CAPPED } });
    expect(namesOf(outcome)).toEqual([ERROR, 'error node-cannot-reach-provider n3,oak']);
  });
});

describe('any other reply of a spare is a warning that names spec, node and member', () => {
  test.each<[string, Partial<Scenario>, string]>([
    ['one test', { ...ON_N2, specs: specsOn(SHOP, 1) }, 'n2'],
    ['every node', { rotations: CAPPED }, 'n1, n2 and n3'],
    ['tests that no other node gets', { ...ON_N2, specs: specsOn(SHOP, 2, { on: ['n2'] }) }, 'n2'],
  ])('%s', async (_, scenario, nodes) => {
    const outcome = await gate(scenario);
    expect(namesOf(outcome)).toEqual([WARNING]);
    expect(outcome.findings[0]?.evidence.facts[0]).toBe(`spec "question 1": elm/small replied in place of oak/big through ${nodes}`);
    expect(repeatsIn(outcome)).toEqual([]);
    expect(outcome.exitCode).toBe(0);
  });

  test('two stray errors on one node, wherever they fall', async () => {
    const repeats: string[] = [];
    for (const afterCalls of range(4)) {
      const outcome = await gate({ behaviours: [{ ...REJECTS_ON_N2, afterCalls, times: 2 }] });
      expect(namesOf(outcome)).toEqual([WARNING]);
      expect(outcome).toMatchObject({ exitCode: 0, cooldowns: [] });
      repeats.push(...repeatsIn(outcome));
    }
    expect(repeats).toContain('n2 answered');
  });

  test('the repeat is not sent if the count of failures could not be reset', async () => {
    // The last spec gets 429 on n2, and no other node then shows that a reset would complete.
    const behaviours = [
      { member: 'oak', gives: 429, ifPromptHas: 'Case 4' },
      { member: 'oak', gives: 429, ifPromptHas: 'aisbf-check', nodes: ['n1', 'n3'], afterCalls: 5 },
    ];
    const outcome = await gate({ ...ON_N2, specs: specsOn(SHOP, 4), behaviours });
    expect(outcome.gateChats.findLast(({ node }) => node === 'n2')?.counts).toEqual({ oak: 2 });
    expect(repeatsIn(outcome)).toEqual(['n2 withheld']);
    expect(namesOf(outcome)).not.toContain(ERROR);
    expect(outcome.cooldowns).toEqual([]);
  });

  test('a cooldown at the end of the run does not hide the failovers before it', async () => {
    const outcome = await gate({ ...ON_N2, specs: specsOn(SHOP, 5), behaviours: [{ member: 'oak', gives: 429, afterCalls: 22 }] });
    expect(outcome.cooldowns).toEqual(['oak']);
    expect(namesOf(outcome)).toEqual([WARNING]);
  });
});

describe('nothing more is reported', () => {
  test.each<[string, Partial<Scenario>, readonly string[]]>([
    ['for members that take turns', { rotations: { shop: { 'oak/big': 10, 'elm/small': 10, 'fir/tiny': 5 } }, balancer: 'plain' }, []],
    ['if the first choice reports the name of the spare', { reports: { 'oak/big': { unstreamed: { model: 'small' } } } }, []],
    ['if answeredBy names the spare', { ...ON_N2, specs: specsOn(SHOP, 2, { expect: { answeredBy: ['oak', 'elm'] } }) }, []],
    ['for a provider that is down', { behaviours: [{ member: 'oak', gives: 500 }] }, ['warning provider-down-covered oak']],
    ['in a cooldown', { behaviours: [{ member: 'oak', gives: 429, afterCalls: 9 }] }, ['warning provider-unavailable oak']],
  ])('%s', async (_, scenario, findings) => {
    const outcome = await gate(scenario);
    expect(namesOf(outcome)).toEqual(findings);
    expect(outcome.exitCode).toBe(0);
  });
});

describe('answeredBy reads the model of a completion that names no provider', () => {
  const EQUAL_NAMES = { shop: { 'oak/big': 10, 'elm/big': 5 } };

  test.each<[string, Partial<Scenario>, string | readonly string[], readonly string[]]>([
    ['the first choice replies', {}, 'oak', ['pass', 'pass']],
    ['a spare replies on one node', ON_N2, 'oak', ['pass', 'fail']],
    ['two members report the same model', { rotations: EQUAL_NAMES }, 'oak', ['unknown', 'unknown']],
    ['both of them are allowed', { rotations: EQUAL_NAMES }, ['oak', 'elm'], ['pass', 'pass']],
  ])('%s', async (_, scenario, answeredBy, statuses) => {
    const { results } = await gate({ nodes: 2, specs: specsOn(SHOP, 1, { expect: { answeredBy } }), ...scenario });
    expect(results.filter(({ test }) => test.check === 'specs').map(({ result }) => result.status)).toEqual(statuses);
  });
});

describe.each<[string, Partial<Scenario>, Partial<Scenario>]>([
  ['the error about specs', {}, ON_N2],
  ['the warning about specs', {}, { rotations: CAPPED }],
  ['the error about routes', routesOn({ prompt: QUESTION }), ON_N2],
  ['the warning about routes', routesOn({ prompt: QUESTION }), { rotations: CAPPED }],
])('%s', (_, suite, fault) => {
  const assessed = async (more: Partial<Scenario>) => assessOnItsDay((await gate({ ...suite, ...more })).record, allChecks);

  test('is resolved only by a run in which the provider serves those tests', async () => {
    const red = await assessed(fault);
    const needed = testsThatShow(red.document.findings[0] ?? expect.unreachable('the run has no finding'), red);
    const isResolvedBy = async (later: Partial<Scenario>) => areTestedAgain(needed, passedTests(await assessed(later)));
    expect(await isResolvedBy({ options: { allow: [] } })).toBe(false);
    expect(await isResolvedBy({ behaviours: [{ member: 'oak', gives: 500 }] })).toBe(false);
    expect(await isResolvedBy({ rotations: CAPPED })).toBe(false);
    expect(await isResolvedBy({})).toBe(true);
  });
});
