import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import type { Lab } from '../../../packages/lab/src/model/lab.js';
import { diagnoseBriefly } from '../../diagnosis/clusters/diagnose-lab.js';

/** This is a separate suite because it also needs a Docker engine. */
describe('released nodes in containers, with MariaDB', () => {
  let lab: Lab;
  beforeAll(async () => {
    lab = await startLab({ nodes: 2, engine: 'docker', nodeKind: 'real' });
  });
  afterAll(() => lab?.stop());

  it('a healthy cluster gives no finding', async () => {
    const { findings, exitCode } = await diagnoseBriefly(lab);
    expect(findings.map(({ title }) => title)).toEqual([]);
    expect(exitCode).toBe(0);
  });

  it('the nodes use the MySQL of the lab and log below their own HOME', () => {
    for (const { home } of [...lab.nodes, lab.staging]) {
      expect(existsSync(join(home, '.aisbf', 'aisbf.db'))).toBe(false);
      expect(existsSync(join(home, '.local', 'var', 'log', 'aisbf', 'aisbf.log'))).toBe(true);
    }
  });

  it('a killed node is detected', async () => {
    await lab.node('aisbf-2').kill();
    const { findings } = await diagnoseBriefly(lab);
    expect(findings.map(({ culprits }) => culprits)).toEqual([[{ factor: 'node', level: 'aisbf-2' }]]);
  });
});
