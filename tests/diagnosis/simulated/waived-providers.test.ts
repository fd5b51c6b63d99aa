import { afterAll, describe, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { assessOnItsDay } from '../../../packages/aisbf-check/src/run/assess.js';
import type { Outcome } from '../../../tools/sim/harm/outcome.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const ROTATIONS = {
  shop: { 'oak/big': 10, 'elm/large': 5 },
  turns: { 'oak/big': 10, 'fir/huge': 10, 'elm/large': 10 },
  desk: { 'fir/huge': 10, 'elm/large': 5 },
};
const STREAM = { stream: true };
const streamOn = (rotation: string) => specsOn(`rotation/${rotation}`, 1, { name: rotation }, STREAM);
const ROUTE = { id: 'shop', model: 'rotation/shop', identities: ['ops'] };
const STREAMING_ROUTE = { ...ROUTE, expect: { streaming: true, prompt: QUESTION } };
const down = (member: string, more: Partial<Behaviour> = {}): Behaviour => ({ member, gives: 500, ...more });
const WRONG_SPARE: Behaviour = { member: 'elm', gives: 'wrong', ifPromptHas: QUESTION };
const REPRIEVE = { culprits: ['oak'], reason: 'known', expires: '2999-01-01' };

type Team = Pick<Scenario, 'specs' | 'file'>;

const gate = (team: Team, behaviours: readonly Behaviour[]) => simulator.run({ rotations: ROTATIONS, behaviours, ...team });

const findingsOfOak = ({ findings }: Outcome) => findings.filter(({ culprits }) => culprits.some(({ level }) => level === 'oak'));

/** Returns the exit codes of a gate: as it is, with a waiver for oak's outage, and with a baseline that has only that outage. */
async function exitCodesOf(team: Team, otherFaults: readonly Behaviour[] = []) {
  const behaviours = [down('oak'), ...otherFaults];
  const outage = await gate(team, [down('oak')]);
  const plain = otherFaults.length === 0 ? outage : await gate(team, behaviours);
  const waivers = findingsOfOak(outage).map(({ id }) => ({ finding: id, ...REPRIEVE }));
  const waived = await gate({ ...team, file: { ...team.file, waivers } }, behaviours);
  const { view } = assessOnItsDay(outage.record, allChecks);
  const withBaseline = assessOnItsDay(plain.record, allChecks, { baseline: { name: 'monday', findings: outage.findings, view } });
  return { plain: plain.exitCode, waiver: waived.exitCode, baseline: withBaseline.document.exitCode };
}

describe('if a first choice is down', () => {
  test.each<[string, Team]>([
    ['a streamed spec', { specs: streamOn('shop') }],
    ['a streamed spec over members in turn', { specs: streamOn('turns') }],
    ['a route with streaming', { specs: specsOn('rotation/desk', 1), file: { routes: [STREAMING_ROUTE] } }],
  ])("%s has no result, until a waiver or a baseline has that provider's finding", async (_, team) => {
    expect(await exitCodesOf(team)).toEqual({ plain: 2, waiver: 0, baseline: 0 });
  });

  test.each<[string, Team, Behaviour[]]>([
    ["another route's first choice is down too", { specs: [...streamOn('shop'), ...streamOn('desk')] }, [down('fir')]],
    ['another member that takes turns is down too', { specs: streamOn('turns') }, [down('fir')]],
    ['the budget ends before the spec', { specs: streamOn('shop'), file: { budget: { completions: 5 } } }, []],
  ])('its waiver or baseline does not release a test if %s', async (_, team, otherFaults) => {
    expect(await exitCodesOf(team, otherFaults)).toEqual({ plain: 2, waiver: 2, baseline: 2 });
  });

  test.each<[string, Team]>([
    ['a streamed spec', { specs: streamOn('shop') }],
    ['a plain spec', { specs: specsOn('rotation/shop', 1) }],
    ['a route', { specs: [], file: { routes: [{ ...ROUTE, expect: { prompt: QUESTION, content: 'at seven' } }] } }],
  ])("its waiver or baseline does not cover the spare's wrong reply to %s", async (_, team) => {
    expect(await exitCodesOf(team, [WRONG_SPARE])).toEqual({ plain: 1, waiver: 1, baseline: 1 });
  });

  test("a waiver that names the spec covers the spare's wrong reply", async () => {
    const waivers = [{ finding: 'provider-down-covered', specs: ['shop'], ...REPRIEVE }];
    expect(await gate({ specs: streamOn('shop'), file: { waivers } }, [down('oak'), WRONG_SPARE])).toMatchObject({ exitCode: 0 });
  });
});
