import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import type { LabContract } from '../../../packages/lab/src/lab-options.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { portless } from '../../lab/client.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';

/** Only these faults change the cluster file: they are mistakes in the file, or they need TLS or a declared limit. */
const FAULTS_THAT_CHANGE_FILE = [
  'username-differs',
  'tokens-exchanged',
  'wrong-route-prefix',
  'node-certificate-expired',
  'node-certificate-expires-soon',
  'limit-counted-per-node',
];

/** An ordinary run draws this many faults. The nightly run takes all of them. */
const SAMPLE_SIZE = 8;

/** Tests that each fault is active at its default target only between its injection and its revert. All faults share one lab. */
export function testInjectAndRevert(contract: LabContract): void {
  const seed = scenarioSeed();
  const possible = allFaults.filter((fault) => fault.at === 'none' || fault.targets(labSpec({ nodes: 2, contract })).length > 0);
  const cases = drawSample(possible, SAMPLE_SIZE, seed);
  describe(`in a running lab with the contract ${contract} (${sampleText(cases.length, possible.length, seed)})`, () => {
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
      '%s is injected, proven and reverted, and changes the cluster file only if it must',
      async (id, fault) => {
        const targeted = fault.on(lab, findFault(id, lab.spec).target);
        expect(targeted.expected).toEqual(fault.expect(lab.spec, targeted.place ?? ''));
        const during = await withFaults([targeted], () => Promise.resolve(portless(lab.clusterFile)));
        if (FAULTS_THAT_CHANGE_FILE.includes(id)) expect(during).not.toBe(healthy);
        else expect(during).toBe(healthy);
        expect(portless(lab.clusterFile)).toBe(healthy);
      },
    );
  });
}
