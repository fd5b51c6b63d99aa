import { afterAll, beforeAll, expect, it } from 'vitest';
import { connectDocker } from '../../../packages/lab/src/docker/connect.js';
import { LAB_LABEL, PART_LABEL } from '../../../packages/lab/src/docker/labels.js';
import { findFault } from '../../../packages/lab/src/faults/find-fault.js';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { diagnoseLab, scenarioSeed } from '../../diagnosis/clusters/diagnose-lab.js';
import { drawSample } from '../../support/sample.js';
import { expectDiagnosed } from '../../support/with-fault.js';
import { describeDocker } from './support/when-docker.js';

const MINUTES = 60_000;
const seed = scenarioSeed();

/** These faults depend on the balancer program, so HAProxy must support them too. */
const BALANCER_FAULTS = [
  'balancer-keeps-dead-node',
  'balancer-misses-node',
  'balancer-stale-list',
  'balancer-ejected-node',
  'balancer-hides-dead-node',
];

describeDocker(`a lab behind HAProxy, on MariaDB and Valkey (AISBF_CHECK_SEED=${seed})`, () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'docker', containers: { balancer: 'haproxy', database: 'mariadb', cache: 'valkey' } });
  }, 2 * MINUTES);
  afterAll(() => lab?.stop(), MINUTES);

  it('uses the chosen images', async () => {
    const docker = await connectDocker();
    const containers = await docker.listContainers({ filters: { label: [`${LAB_LABEL}=${lab.internals.warden.dir}`] } });
    const images = Object.fromEntries(containers.map(({ Image, Labels }) => [Labels[PART_LABEL], Image]));
    expect(images).toMatchObject({
      balancer: expect.stringContaining('haproxy'),
      mysql: expect.stringContaining('mariadb'),
      redis: expect.stringContaining('valkey'),
    });
  });

  it('gives no finding', { timeout: 2 * MINUTES }, async () => {
    expect(await diagnoseLab(lab)).toMatchObject({ verdict: 'pass', findings: [] });
  });

  it.each(drawSample(BALANCER_FAULTS, 2, seed))('%s is detected without false positives', { timeout: 4 * MINUTES }, async (id) => {
    const { fault, target } = findFault(id, lab.spec);
    await expectDiagnosed(lab, fault.on(lab, target));
  });

  it('rejects response buffering, which needs nginx', () => {
    expect(() => lab.balancer.bufferResponses(true)).toThrow(/HAProxy.*Please use nginx/);
  });
});
