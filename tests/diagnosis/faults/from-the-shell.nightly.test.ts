import { execa } from 'execa';
import { describe, expect, it } from 'vitest';
import { documentSchema } from '../../../packages/aisbf-check/src/report/document-schema.js';

const tool = new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url).pathname;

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

describe('aisbf-check lab --fault ID -- aisbf-check diagnose --json', () => {
  it('exits 0 with no finding without a fault', async () => {
    const { stdout, exitCode } = await diagnoseIn([]);
    const coverage = { notCovered: [{ area: 'chat contents' }] };
    expect(documentSchema.parse(JSON.parse(stdout))).toMatchObject({ verdict: 'pass', exitCode: 0, findings: [], coverage });
    expect(exitCode).toBe(0);
  });

  it('exits 1 with a fault, and names only its suspect', async () => {
    const { stdout, exitCode } = await diagnoseIn(['--fault', 'node-other-weights:aisbf-3']);
    const { findings } = documentSchema.parse(JSON.parse(stdout));
    expect(findings).toMatchObject([{ culprits: [{ factor: 'node', level: 'aisbf-3' }], fix: 'infrastructure' }]);
    expect(exitCode).toBe(1);
  });
});
