import { difference } from 'es-toolkit';
import { afterAll, describe, expect, test } from 'vitest';
import { allChecks } from '../../../packages/aisbf-check/src/checks/registry.js';
import { chooseFindings } from '../../../packages/aisbf-check/src/cli/replay/chosen-findings.js';
import { isFixed, verify } from '../../../packages/aisbf-check/src/cli/replay/verify.js';
import type { RunRecord } from '../../../packages/aisbf-check/src/record/events.js';
import { type Assessment, assessOnItsDay } from '../../../packages/aisbf-check/src/run/assess.js';
import { chosenRun, earlierFinding, findingStateIn } from '../../../packages/aisbf-check/src/run/repair/finding-state.js';
import { type Behaviour, QUESTION, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';
import { randomOf } from '../../../tools/sim/world/draw.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHOP = 'rotation/shop';
const LIMIT = { maxLatencyMs: 1400 };
const MACHINES_PER_GATE = 12;

const timed = (count: number, keys: object = {}) => ({ specs: specsOn(SHOP, count, { expect: LIMIT, ...keys }) });
const route = (more: object = {}) => ({ specs: [], file: { routes: [{ id: 'shop', model: SHOP, expect: LIMIT }], ...more } });
const takes = (takesMs: number, more: Partial<Behaviour> = {}, members = ['oak', 'elm']): readonly Behaviour[] =>
  members.map((member) => ({ member, gives: 'right', takesMs, ...more }));
const waiver = (finding: string, culprit: string) => ({ finding, culprits: [culprit], reason: 'known', expires: '2099-01-31' });

const gate = (scenario: Partial<Scenario>) =>
  simulator.run({ rotations: { shop: { 'oak/big': 10, 'elm/large': 10 } }, chatMs: 300, ...timed(1), ...scenario });

/** Gives the record pauses in a random share of its half seconds, and a random share of waiting for a CPU. */
function onBusyMachine(record: RunRecord, seed: number): RunRecord {
  const random = randomOf(seed, 1);
  const ended = record.ended ?? expect.unreachable();
  const pausedShare = seed % 4 === 0 ? 1 : random();
  const starts = Array.from({ length: ended.durationMs / 500 + 1 }, (_, nth) => 500 * nth).filter(() => random() < pausedShare);
  const starved = starts.map((fromMs) => [fromMs, fromMs + 500] as const);
  const observer = { ...(ended.observer ?? expect.unreachable()), waitingShare: 0.95 * random(), starved };
  return { ...record, ended: { ...ended, observer } };
}

/** Both records are red. The later one is judged as if it had been made on each of several busy machines. */
function expectNoGreen(earlier: RunRecord, later: RunRecord, failOn?: 'warning'): void {
  const [recorded, quiet] = [assessOnItsDay(earlier, allChecks, { failOn }), assessOnItsDay(later, allChecks, { failOn })];
  expect([recorded.document.exitCode, quiet.document.exitCode]).toEqual([1, 1]);
  const chosen = chooseFindings(recorded, {});
  const repairsShownBy = (replay: Assessment) => {
    const { cases, findings } = verify(chosen, [], { recorded, replay });
    const run = chosenRun(replay, replay.document.findings);
    const resolved = chosen.filter(({ finding }) => findingStateIn(run, earlierFinding(finding, recorded)).state === 'fixed');
    return [
      ...[...findings, ...cases].filter(isFixed).map(({ id }) => `FIXED ${id}`),
      ...resolved.map(({ finding }) => `resolved ${finding.id}`),
    ];
  };
  // A node that is in time again is truly repaired.
  const trueRepairs = repairsShownBy(quiet);
  for (let seed = 0; seed < MACHINES_PER_GATE; seed++) {
    const busy = assessOnItsDay(onBusyMachine(later, seed), allChecks, { failOn });
    expect(busy.document.exitCode, `seed ${seed}`).not.toBe(0);
    expect(difference(repairsShownBy(busy), trueRepairs), `seed ${seed}`).toEqual([]);
  }
}

type Situation = [name: string, scenario: Partial<Scenario>, failOn?: 'warning'];

describe('no busy machine gives exit code 0, FIXED or resolved', () => {
  test.each<Situation>([
    ['a spec is slightly late', { behaviours: takes(1700) }],
    ['a spec is very late', { behaviours: takes(6000) }],
    ['specs are late on one node', { behaviours: takes(1700, { nodes: ['n2'] }), ...timed(3), balancer: 'plain' }],
    ['a spec is late with one member', { behaviours: takes(2000, {}, ['elm']), balancer: 'names-node' }],
    ['one of several specs is late', { behaviours: takes(2000, { ifPromptHas: 'Case 2' }), ...timed(3), nodes: 1 }],
    ['two of three attempts are late', { behaviours: takes(2000), ...timed(1, { passes: '2 of 3' }) }],
    [
      'a first token is late',
      { behaviours: takes(2000), specs: specsOn(SHOP, 2, { expect: { maxFirstTokenMs: 1400 } }, { stream: true }) },
    ],
    ['a spec times out', { behaviours: takes(4000, { ifPromptHas: QUESTION }), specs: specsOn(SHOP, 1, { timeoutMs: 2000 }) }],
    ['a warning spec is late under --fail-on warning', { behaviours: takes(2000), ...timed(1, { severity: 'warning' }) }, 'warning'],
    ['a spec is late, and another check is required', { behaviours: takes(2000), file: { require: ['node-health'] } }],
    ['a spec is late in a full run', { behaviours: takes(2000), options: { quick: false }, nodes: 2 }],
    [
      'a spec is late beside a waived one',
      { behaviours: takes(2000), ...timed(2), file: { waivers: [waiver('spec-fails', 'question 1')] } },
    ],
    [
      'a spec is late beside a member that rejects it',
      { behaviours: [{ member: 'elm', gives: 401 }, ...takes(2000, {}, ['oak'])], rotations: { shop: { 'oak/big': 10, 'elm/large': 5 } } },
    ],
    [
      'a spec is late beside a waived provider',
      {
        behaviours: [{ member: 'elm', gives: 401 }, ...takes(2000, {}, ['oak'])],
        file: { waivers: [waiver('provider-rejects-calls', 'provider:elm')] },
      },
    ],
    [
      'a spec times out beside a waived provider',
      {
        behaviours: [{ member: 'elm', gives: 401 }, ...takes(4000, { ifPromptHas: QUESTION }, ['oak'])],
        specs: specsOn(SHOP, 1, { timeoutMs: 2000 }),
        file: { waivers: [waiver('provider-rejects-calls', 'provider:elm')] },
      },
    ],
    ['a route is late', { behaviours: takes(2000), ...route() }],
    ['a route is late on one node', { behaviours: takes(2000, { nodes: ['n3'] }), ...route() }],
    ['a route is late with one member', { behaviours: takes(2000, {}, ['elm']), ...route(), balancer: 'plain' }],
    ['a route is late, and another check is required', { behaviours: takes(2000), ...route({ require: ['node-health'] }) }],
  ])('if %s', async (_, scenario, failOn) => {
    const { record } = await gate(scenario);
    expectNoGreen(record, record, failOn);
  });

  test.each<Situation>([
    ['a spec', timed(1)],
    ['each of three specs', { ...timed(3), balancer: 'plain' }],
    ['a route', route()],
    ['a route with a balancer', { ...route(), balancer: 'plain' }],
  ])('if %s was late everywhere, and still is on one node', async (_, scenario) => {
    const earlier = await gate({ ...scenario, behaviours: takes(2000) });
    const later = await gate({ ...scenario, behaviours: takes(2000, { nodes: ['n2'] }) });
    expectNoGreen(earlier.record, later.record);
  });
});

describe('on a busy machine', () => {
  test.each<Situation>([
    ['spec', timed(2)],
    ['route', route()],
  ])('a timely %s is green', async (_, scenario) => {
    const { record } = await gate({ ...scenario, balancer: 'plain' });
    for (let seed = 0; seed < MACHINES_PER_GATE; seed++)
      expect(assessOnItsDay(onBusyMachine(record, seed), allChecks).document, `seed ${seed}`).toMatchObject({ exitCode: 0, findings: [] });
  });

  test.each<Situation>([
    ['specs', timed(3)],
    ['route', route()],
  ])('no node is blamed if a member makes the %s late', async (_, scenario) => {
    const { record } = await gate({ ...scenario, behaviours: takes(2500, {}, ['elm']) });
    for (let seed = 0; seed < MACHINES_PER_GATE; seed++) {
      const { findings } = assessOnItsDay(onBusyMachine(record, seed), allChecks).document;
      const nodes = findings.flatMap(({ culprits }) => culprits).filter(({ factor }) => factor === 'node');
      expect(nodes, `seed ${seed}`).toEqual([]);
    }
  });
});
