import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import type { LabContract } from '../../../packages/lab/src/lab-options.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { portless } from '../../lab/client.js';
import { drawn, sampleText } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';

/** The only mistakes that are made in the cluster file itself, and those that need more of a cluster: TLS, a declared limit. */
const TOLD_BY_FILE = [
  'username-differs',
  'tokens-exchanged',
  'wrong-route-prefix',
  'node-certificate-expired',
  'node-certificate-expires-soon',
  'limit-counted-per-node',
];

/** An ordinary run takes so many of the faults; the nightly run takes each. */
const SAMPLE = 8;

/** Each fault at its usual place of one lab that stands: in force when it is brought about, not before, and not when healed. */
export function eachComesAndGoes(contract: LabContract): void {
  const seed = scenarioSeed();
  const possible = allFaults.filter((fault) => fault.at === 'none' || fault.targets(labSpec({ nodes: 2, contract })).length > 0);
  const cases = drawn(possible, SAMPLE, seed);
  describe(`on a lab that stands, under ${contract} (${sampleText(cases.length, possible.length, seed)})`, () => {
    let lab: Lab;
    let healthy: string;
    beforeAll(async () => {
      lab = await startLab({ nodes: 2, contract, engine: 'native' });
      healthy = portless(lab.clusterFile);
    });
    afterAll(async () => {
      await lab.stop();
    });

    it.each(cases.map((fault) => [fault.id, fault] as const))(
      '%s comes, is proven, and goes; the cluster file tells nothing of it',
      async (id, fault) => {
        const targeted = fault.on(lab, findFault(id, lab.spec).place);
        expect(targeted.expected).toEqual(fault.expect(lab.spec, targeted.place ?? ''));
        const during = await withFaults([targeted], () => Promise.resolve(portless(lab.clusterFile)));
        if (TOLD_BY_FILE.includes(id)) expect(during).not.toBe(healthy);
        else expect(during).toBe(healthy);
        expect(portless(lab.clusterFile)).toBe(healthy);
      },
    );
  });
}
