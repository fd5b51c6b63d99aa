import { afterAll, expect, test } from 'vitest';
import { type Behaviour, nodeIdsOf, type Scenario, specsOn } from '../../../tools/sim/harm/scenario.js';
import { startSimulator } from '../../../tools/sim/harm/simulator.js';
import { SEED } from '../../support/seed.js';
import { drawOne, seededRandom } from './draw.js';

const simulator = await startSimulator();
afterAll(simulator.stop);

const SHAPES: readonly Scenario['rotations'][] = [
  { shop: { 'oak/a': 10, 'elm/b': 10 } },
  { shop: { 'oak/a': 10, 'elm/a': 5 } },
  { shop: { 'oak/big': 10, 'elm/big': 10 }, fast: { 'oak/small': 10, 'elm/small': 10 } },
  { shop: { 'oak/big': 10, 'oak/small': 10, 'elm/big': 10 } },
  { shop: { 'rotation/inner': 1 }, inner: { 'oak/a': 10, 'elm/b': 10 } },
];
const LASTING_ERRORS: readonly Behaviour['gives'][] = [401, 'cut', 403, 404, 502];
const DRAWS = Number(process.env['AISBF_CHECK_DRAWS'] ?? LASTING_ERRORS.length);

const random = seededRandom(SEED);

const cases = Array.from({ length: DRAWS }, (_, index) => {
  const nodes = drawOne(random, [2, 3, 4]);
  return {
    cluster: { nodes, rotations: drawOne(random, SHAPES), balancer: drawOne(random, ['none', 'plain'] as const) },
    provider: drawOne(random, ['oak', 'elm']),
    node: drawOne(random, nodeIdsOf({ nodes })),
    gives: LASTING_ERRORS[index % LASTING_ERRORS.length] ?? 401,
  };
});

test.each(cases)('more permission hides no fault: $provider gives $gives through $node of $cluster', async (drawn) => {
  const { cluster, provider, node, gives } = drawn;
  const scenario = { ...cluster, specs: specsOn('rotation/shop', 2), behaviours: [{ member: provider, gives, nodes: [node] }] };
  for (const allow of [['spends'], ['spends', 'harm']] as const) {
    const { exitCode, findings } = await simulator.run({ ...scenario, options: { allow } });
    const suspects = findings.filter(({ severity }) => severity === 'error').flatMap(({ culprits }) => culprits);
    expect(exitCode, allow.join()).toBe(1);
    expect(suspects, allow.join()).toContainEqual({ factor: 'provider', level: provider });
  }
});
