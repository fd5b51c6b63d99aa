import { afterAll, beforeAll, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { connectDocker } from '../../../packages/lab/src/engines/docker/connect.js';
import { LAB_LABEL, PART_LABEL } from '../../../packages/lab/src/engines/docker/labels.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { expectEnough } from '../../runner/support/documented-grants.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';
import { describeDocker } from './support/when-docker.js';

describeDocker('a lab behind HAProxy, on MySQL and Valkey', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ ...SMALL_LAB, engine: 'docker', containers: { balancer: 'haproxy', database: 'mysql', cache: 'valkey' } });
  });
  afterAll(() => lab?.stop());

  it('uses the chosen images', async () => {
    const docker = await connectDocker();
    const containers = await docker.listContainers({ filters: { label: [`${LAB_LABEL}=${lab.internals.watchdog.dir}`] } });
    const images = Object.fromEntries(containers.map(({ Image, Labels }) => [Labels[PART_LABEL], Image]));
    expect(images).toMatchObject({
      balancer: expect.stringContaining('haproxy'),
      mysql: expect.stringContaining('mysql'),
      redis: expect.stringContaining('valkey'),
    });
  });

  it('gives no finding with the grants of docs/reference/grants.md', () => expectEnough(lab));

  it.each(['balancer-ejected-node'])('%s is detected without false positives', async (id) => {
    await expectDiagnosed(lab, faultNamed(lab, id));
  });

  it('rejects response buffering, which needs nginx', () => {
    expect(() => lab.balancer.bufferResponses(true)).toThrow(/HAProxy.*Please use nginx/);
  });
});
