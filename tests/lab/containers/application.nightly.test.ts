import { expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { applicationGets, DISK_FULL, fillDisk, reproducedLab } from '../../support/application-oracle.js';
import { describeDocker } from './support/when-docker.js';

describeDocker('a reproduced lab in containers', () => {
  it("gives an application a node's failure as often as before, also after the node's container is replaced", async () => {
    await using broken = await startLab({ nodes: 2, engine: 'native' });
    await using _disk = await fillDisk(broken, 'aisbf-2');
    const recorded = await applicationGets(broken);
    expect(recorded).toEqual(['200', `507 ${DISK_FULL}`]);

    await using reproduced = await reproducedLab(broken, 'docker', '--spec', 'returns');
    expect(await applicationGets(reproduced)).toEqual(recorded);
    await Promise.all(reproduced.nodes.map((node) => node.restart()));
    expect(await applicationGets(reproduced)).toEqual(recorded);
  });
});
