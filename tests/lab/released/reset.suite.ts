import { type Lab, startLab } from 'aisbf-check-lab';
import { afterAll, beforeAll } from 'vitest';
import { resetIsolatesTests } from '../../support/reset-isolates.js';

let lab: Lab;
beforeAll(async () => {
  lab = await startLab({ nodes: 2, engine: 'native', nodeKind: 'real' });
});
afterAll(() => lab?.stop());

resetIsolatesTests(() => lab);
