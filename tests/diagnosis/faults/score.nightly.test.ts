import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { describe, expect, it } from 'vitest';

const tool = fileURLToPath(new URL('../../../tools/run.mjs', import.meta.url));
const score = (...words: readonly string[]) =>
  execa(process.execPath, [tool, 'score', ...words], { reject: false, env: { NO_COLOR: '1' } });

describe('node tools/run.mjs score', () => {
  it('scores a fault as JSON, and scores the record again without the rules for that fault', async () => {
    const folder = await mkdtemp(join(tmpdir(), 'score-'));
    const { stdout, stderr, exitCode } = await score(
      '--fault',
      'node-lacks-rotation:aisbf-2',
      '--seed',
      '5',
      '--jobs',
      '1',
      '--json',
      '--records',
      folder,
    );
    expect(JSON.parse(stdout)).toMatchObject({
      version: 1,
      seed: 5,
      totals: { faults: 1, right: 1, inForce: 1, detected: 1, culprit: 1, layer: 1, fix: 1, falseBlame: 0 },
      faults: [{ id: 'node-lacks-rotation', place: 'aisbf-2', healed: true, failed: null }],
    });
    expect(stderr).toContain('score: 1/1 ✓ node-lacks-rotation:aisbf-2');
    expect(exitCode).toBe(0);
    const unforeseen = await score('--without-signature', folder);
    await rm(folder, { recursive: true });
    // The table goes into the CI log.
    process.stdout.write(`${unforeseen.stdout}\n`);
    expect(unforeseen.stdout).toMatch(/rules that may name its finding \| 1 of 1 .*\n\| all rules \| 1 of 1 /);
    expect(unforeseen.exitCode).toBe(0);
  });

  it('prints a table, and exits 1 if a fault is missed, unless that miss is allowed', async () => {
    // No node of this release can use MySQL. That is a second finding beside any fault, and `node-on-sqlite` fails before its diagnosis.
    const miss = (fault: string, ...words: readonly string[]) => score('--fault', fault, '--release', '0.99.92', '--jobs', '1', ...words);
    const [notAllowed, byCount, byName, { stdout, stderr, exitCode }] = await Promise.all([
      miss('node-on-sqlite:aisbf-2'),
      miss('node-on-sqlite:aisbf-2', '--allow-misses', '1'),
      miss('node-on-sqlite:aisbf-2', '--known-miss', 'node-on-sqlite'),
      miss('token-scope-mcp:bob', '--known-miss', 'token-scope-mcp:alice'),
    ]);
    expect(notAllowed).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('it is in force before it is injected') });
    for (const allowed of [byCount, byName]) expect(allowed).toMatchObject({ exitCode: 0, stdout: expect.stringContaining('Misses:') });
    expect(stdout).toMatch(/token-scope-mcp .* bob/);
    expect(stdout).toContain('faults: 0 of 1 right');
    expect({ exitCode, stderr }).toMatchObject({ exitCode: 1 });
  });

  it('exits 64 with empty stdout for an unknown fault', async () => {
    expect(await score('--fault', 'node-dwn')).toMatchObject({
      exitCode: 64,
      stdout: '',
      stderr: expect.stringContaining('Did you mean node-down?'),
    });
  });
});
