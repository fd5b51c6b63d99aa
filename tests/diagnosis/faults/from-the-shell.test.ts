import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';
import { allFaults } from '../../../packages/lab/src/faults/registry.js';
import { labSpec } from '../../../packages/lab/src/spec/lab-spec.js';
import { drawSample, sampleText } from '../../support/sample.js';
import { scenarioSeed } from '../clusters/diagnose-lab.js';

const tool = new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url).pathname;
const spec = labSpec({ nodes: 3 });

/** Faults that need waiting are tested in slow-faults.test.ts. */
const candidates = allFaults.filter(({ waits }) => !waits);

/** The other files in this folder use the library. This one tests the path from a command line to an exit code. */
const SAMPLE = 1;
const seed = scenarioSeed();
const faults = drawSample(candidates, SAMPLE, seed);

/** Runs `diagnose` in a lab with one shell command, as a user would. */
const diagnoseIn = (fault: readonly string[]) =>
  execa(
    process.execPath,
    [tool, 'lab', '--nodes', '3', '--engine', 'native', ...fault, '--', process.execPath, tool, 'diagnose', '--json'],
    {
      reject: false,
      env: { NO_COLOR: '1' },
    },
  );

describe(`aisbf-check lab --fault ID -- aisbf-check diagnose --json (${sampleText(faults.length, candidates.length, seed)})`, () => {
  it('exits 0 with no finding without a fault', async () => {
    const { stdout, exitCode } = await diagnoseIn([]);
    expect(documentSchema.parse(JSON.parse(stdout))).toMatchObject({ verdict: 'pass', exitCode: 0, findings: [] });
    expect(exitCode).toBe(0);
  });

  for (const fault of faults) {
    it(`${fault.id} gives its exit code and only the expected suspect`, async () => {
      const { stdout, exitCode } = await diagnoseIn(['--fault', fault.id]);
      const { findings } = documentSchema.parse(JSON.parse(stdout));
      const { culprits, layer, symptom, fix, exitCode: wanted } = fault.expect(spec, fault.defaultTarget(spec) ?? '');
      expect(findings).toMatchObject([{ culprits, layer, symptom, fix }]);
      expect(exitCode).toBe(wanted);
    });
  }
});
