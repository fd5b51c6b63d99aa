import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/api/start-lab.js';
import { SMALL_LAB } from '../../../tools/invent/small-lab.js';
import { SEED } from '../../support/seed.js';
import { diagnoseLab } from '../clusters/diagnose-lab.js';

const tool = new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url).pathname;

describe('a record is enough to reproduce a fault', () => {
  it.each(['node-other-redis-db:aisbf-2'])('%s', async (name) => {
    const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
    try {
      const record = join(folder, 'run.ndjson');
      {
        await using lab = await startLab({ ...SMALL_LAB, faults: [name], disguise: { seed: SEED } });
        await diagnoseLab(lab, record);
      }
      // The new process gets only the record.
      const words = ['reproduce', record, '--json', '--out', join(folder, 'repro')];
      const { stdout, stderr } = await execa(process.execPath, [tool, ...words], { cwd: folder, reject: false });
      expect(JSON.parse(stdout), stderr).toMatchObject({ best: { findsTheSame: true } });
    } finally {
      await rm(folder, { recursive: true, force: true });
    }
  });
});
