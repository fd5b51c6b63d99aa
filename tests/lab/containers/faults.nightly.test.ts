import { afterAll, beforeAll, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { withFaults } from '../../../packages/lab/src/faults/with-faults.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { diagnoseLab } from '../../diagnosis/clusters/diagnose-lab.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';
import { describeDocker } from './support/when-docker.js';

// `tools/score --engine docker` runs the whole catalogue.
describeDocker('faults that only containers can have', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'docker' });
  });
  afterAll(() => lab?.stop());

  it.each(['node-killed:aisbf-2', 'node-clock-differs:aisbf-3'])('%s is detected without false positives', (name) =>
    expectDiagnosed(lab, faultNamed(lab, name)),
  );

  it('node-cut-from-mysql on every node is one finding that names no node', async () => {
    const onEveryNode = lab.spec.nodes.map(({ id }) => faultNamed(lab, `node-cut-from-mysql:${id}`));
    const { findings } = await withFaults(onEveryNode, () => diagnoseLab(lab));
    expect(findings.map(({ id }) => id)).toEqual(['no-node-reaches-database']);
    expect(findings[0]?.culprits.map(({ factor }) => factor)).not.toContain('node');
  });
});
