import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { describeDocker } from './support/when-docker.js';

describeDocker('a container lab', () => {
  it('starts with a proxy in front of a node, whose address is known only when it runs', async () => {
    await using lab = await startLab({ nodes: 2, engine: 'docker', faults: ['node-cuts-streams'] });
    expect(lab.internals.expected).toHaveLength(1);
  }, 120_000);
});
