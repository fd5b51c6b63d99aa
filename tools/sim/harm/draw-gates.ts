import { releasesWith } from '../../../packages/fake-aisbf/src/releases.js';
import { pickerOf, randomOf } from '../world/draw.js';
import { drawScenario, mainRouteOf, pickOf } from './draw.js';
import { drawLimitedScenario } from './draw-limited.js';
import { withLockRisks } from './draw-locking.js';
import { type Behaviour, isRoute, providerOf, QUESTION, type Scenario, specsOn } from './scenario.js';

export type GateSet = 'broken' | 'healthy' | 'burst' | 'one spec';

const streams = ({ specs }: Scenario): boolean => JSON.stringify(specs).includes('"stream":true');

const withClient = (scenario: Scenario, spec: number): Scenario => ({
  ...scenario,
  clientRequests: [{ model: mainRouteOf(scenario), prompt: `${QUESTION} Case ${spec}.`, stream: streams(scenario) }],
});

/** Returns the cluster of a seed without its faults, with a small suite and applications on its main route, and its members. */
function smallCluster(seed: number, specCount: number) {
  const drawn = drawScenario(seed);
  const model = mainRouteOf(drawn);
  const { shop = {}, inner = {} } = drawn.rotations;
  const members = Object.keys({ ...shop, ...inner }).filter((member) => !isRoute(member));
  const specs = specsOn(model, specCount, {}, streams(drawn) ? { stream: true } : {});
  return { members, scenario: { ...drawn, behaviours: [], specs, applications: [{ model }, ...members.map((one) => ({ model: one }))] } };
}

/** One provider fails on all nodes for 5 to 30 s. That begins while the gate runs, and no application is calling. */
function drawBurst(seed: number): Scenario {
  const random = randomOf(seed, 12);
  const pick = pickerOf(random);
  const { members, scenario } = smallCluster(seed, pick(1, 2, 3, 5));
  const burst: Behaviour = {
    member: providerOf(pickOf(pick, members)),
    gives: pick(429, 429, 500, 529),
    afterMs: Math.round(random() * (1 + scenario.specs.length) * (scenario.chatMs ?? 0)),
    forMs: 5000 + Math.round(random() * 25_000),
  };
  // The applications begin after the longest burst, so that only a cooldown can fail their requests.
  return { ...scenario, behaviours: [burst], applicationsWaitMs: 30_000 };
}

/** The balancer blocks one spec, or a member fails it. Only a gate that sends every spec everywhere can find that without harm. */
function drawOneSpecFault(seed: number): Scenario {
  const pick = pickerOf(randomOf(seed, 12));
  const { members, scenario } = smallCluster(seed, 3);
  const spec = pick(2, 3);
  const error = { member: pickOf(pick, members), gives: pick(400, 401, 500, 500), ifPromptHas: `Case ${spec}.` };
  return pick<Scenario>(
    { ...scenario, balancer: pick('plain', 'names-node'), balancerBlocks: `Case ${spec}.` },
    withClient({ ...scenario, behaviours: [error] }, spec),
  );
}

function drawSecondGate(seed: number): readonly [GateSet, Scenario] {
  if (seed % 3 === 0) return ['healthy', drawLimitedScenario(seed)];
  return seed % 3 === 1 ? ['burst', drawBurst(seed)] : ['one spec', drawOneSpecFault(seed)];
}

/** Returns the two gates of a seed of `bench harm`. */
export function drawGates(seed: number, release: string): readonly (readonly [GateSet, Scenario])[] {
  const canLock = releasesWith('denial-locks-provider').includes(release);
  const gates = [['broken', withClient(drawScenario(seed), 1)], drawSecondGate(seed)] as const;
  return gates.map(([set, scenario]) => [set, { ...(canLock ? withLockRisks(scenario, set === 'broken') : scenario), release }]);
}
