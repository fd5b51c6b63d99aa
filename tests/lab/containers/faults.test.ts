import { afterAll, beforeAll, it } from 'vitest';
import type { Lab } from '../../../packages/lab/src/lab.js';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { expectDiagnosed, faultNamed } from '../../support/with-fault.js';
import { describeDocker } from './support/when-docker.js';

// `aisbf-check score --engine docker` runs the whole catalogue.
describeDocker('faults that only containers can have', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 3, engine: 'docker' });
  });
  afterAll(() => lab?.stop());

  it.each(['node-clock-differs:aisbf-3'])('%s is detected without false positives', (name) => expectDiagnosed(lab, faultNamed(lab, name)));
});
