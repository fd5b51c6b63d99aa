import { afterAll, beforeAll, expect, it } from 'vitest';
import { labContainers } from '../../../packages/lab/src/docker/faults/lab-containers.js';
import { acceptsConnections } from '../../../packages/lab/src/faults/observe/tcp.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { describeDocker } from './support/when-docker.js';

const MINUTES = 60_000;

describeDocker('a node that exits immediately after it starts', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 1, engine: 'docker' });
  }, 2 * MINUTES);
  afterAll(() => lab?.stop(), MINUTES);

  it('is reported as stopped, keeps its log and does not listen, after every restart', { timeout: 2 * MINUTES }, async () => {
    const [node] = lab.nodes;
    if (node === undefined) throw new Error('Failed to find the node: the lab has none. Please report this.');
    const { extras } = labContainers(lab).node(node.spec.id).docker;
    // Node.js rejects this option at startup, usually before the engine reports the container's address.
    Object.assign(extras, { ends: true, env: { NODE_OPTIONS: '--no-such-option' } });
    for (let turn = 0; turn < 8; turn += 1) {
      await node.restart();
      expect(node.running()).toBe(false);
      expect(node.log()).toContain('--no-such-option');
      expect(await acceptsConnections(node.own)).toBe(false);
    }
    delete extras.ends;
    delete extras.env;
    await node.restart();
    expect(await acceptsConnections(node.own)).toBe(true);
  });
});
