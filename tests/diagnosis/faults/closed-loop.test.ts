import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { startLab } from '../../../packages/lab/src/start-lab.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';
import { diagnoseLab } from '../clusters/diagnose-lab.js';
import { allCases, isSlowFaultCase } from './fault-cases.js';

const tool = new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url).pathname;
const seed = scenarioSeed();
const candidates = allCases.filter((one) => !isSlowFaultCase(one));
const cases = drawSample(candidates, 1, seed);

describe(`a record is enough to reproduce a fault (${sampleText(cases.length, candidates.length, seed)})`, () => {
  it.each(cases)('$name', async ({ name }) => {
    const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
    try {
      const record = join(folder, 'run.ndjson');
      {
        await using lab = await startLab({ nodes: 3, engine: 'native', faults: [name], disguise: { seed } });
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
