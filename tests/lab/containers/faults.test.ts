import { afterAll, beforeAll, expect, it } from 'vitest';
import type { Fault } from '../../../packages/lab/src/faults/define-fault.js';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import { knownFaults } from '../../../packages/lab/src/faults/registry.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { seededRandom } from '../../../packages/lab/src/spec/seeded-random.js';
import { diagnoseLab, scenarioSeed } from '../../diagnosis/clusters/diagnose-lab.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { expectDiagnosed } from '../../support/with-fault.js';
import { type LabPool, startLabs } from './support/lab-pool.js';
import { describeDocker } from './support/when-docker.js';

const seed = scenarioSeed();
const MINUTES = 60_000;

/** A test mostly waits for timeouts, so a second lab can be probed meanwhile. */
const LABS = 2;

/** An ordinary run tests this many faults. The nightly run tests all of them. */
const SAMPLE = 2;

/** Picks one target for each fault, based on the seed. */
function pickTargets(): readonly (readonly [string, Fault, string])[] {
  const random = seededRandom(seed);
  const spec = labSpec({ nodes: 3 });
  return knownFaults
    .filter(({ engine }) => engine !== 'native')
    .map((fault) => {
      const targets = fault.targets(spec);
      const target = targets[Math.floor(random() * targets.length)] ?? '';
      return [target === '' ? fault.id : `${fault.id}:${target}`, fault, target];
    });
}

const possible = pickTargets();
const cases = drawSample(possible, SAMPLE, seed);

/** An ordinary run tests only one of these, because nearly every request waits for a timeout. */
const clusterWideCases = drawSample(
  [
    ['node-cut-from-mysql', 'no-node-reaches-database'],
    ['node-cut-from-redis', 'every-chat-fails'],
  ] as const,
  1,
  seed,
);

/** Tests the engine-independent faults and the container-only faults on a pool of running labs. */
describeDocker(`faults in containers (${sampleText(cases.length, possible.length, seed)})`, () => {
  let labs: LabPool;
  beforeAll(async () => {
    labs = await startLabs(LABS, { nodes: 3, engine: 'docker', disguise: { seed } });
  }, 4 * MINUTES);
  afterAll(() => labs?.stop(), 2 * MINUTES);

  // The timeout includes the wait for a free lab.
  it.concurrent.each(cases)('%s is detected without false positives', { timeout: 10 * MINUTES }, (_name, fault, target) =>
    labs.use((lab) => expectDiagnosed(lab, fault.on(lab, target))),
  );

  it.concurrent.each(clusterWideCases)('%s on every node gives only the finding %s', { timeout: 10 * MINUTES }, (id, finding) =>
    labs.use(async (lab) => {
      const { fault } = findFault(id, lab.spec);
      const onEveryNode = lab.spec.nodes.map((node) => fault.on(lab, node.id));
      const { findings } = await withFaults(onEveryNode, () => diagnoseLab(lab));
      expect(findings.map((one) => one.id)).toEqual([finding]);
      expect(findings[0]?.culprits.map(({ factor }) => factor)).not.toContain('node');
    }),
  );
});
