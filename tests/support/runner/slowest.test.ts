import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, it } from 'vitest';

const script = join(import.meta.dirname, '../../../scripts/slowest.mjs');

const file = (name: string, seconds: number, tests: Readonly<Record<string, number | undefined>>) => ({
  name: `/repo/tests/${name}`,
  startTime: 1000,
  endTime: 1000 + seconds * 1000,
  assertionResults: Object.entries(tests).map(([fullName, duration]) => ({ fullName, duration })),
});

it('lists the slowest files and tests of all phases, slowest first', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  try {
    const phases = {
      first: [file('a.test.ts', 2, { quick: 5, long: 1900 }), file('b.test.ts', 90.04, { longer: 90_000 })],
      second: [file('c.test.ts', 10, { skipped: undefined, usual: 9000 })],
    };
    for (const [name, testResults] of Object.entries(phases)) await writeFile(join(folder, name), JSON.stringify({ testResults }));
    const { stdout } = await execa(process.execPath, [script, ...Object.keys(phases).map((name) => join(folder, name))], { cwd: '/' });
    expect(stdout.split('\n')).toEqual([
      'slowest files, of 3:',
      '    90.0 s  repo/tests/b.test.ts',
      '    10.0 s  repo/tests/c.test.ts',
      '     2.0 s  repo/tests/a.test.ts',
      'slowest tests:',
      '    90.0 s  repo/tests/b.test.ts: longer',
      '     9.0 s  repo/tests/c.test.ts: usual',
      '     1.9 s  repo/tests/a.test.ts: long',
      '     0.0 s  repo/tests/a.test.ts: quick',
      '     0.0 s  repo/tests/c.test.ts: skipped',
    ]);
  } finally {
    await rm(folder, { recursive: true, force: true });
  }
});
