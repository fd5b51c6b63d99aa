import { join } from 'node:path';
import { execaNode } from 'execa';
import { expect, it } from 'vitest';

/** rules.test.ts has a record for each finding, and tests/sweeps judges all packs. */
const PACKS = ['healthy', 'released', 'field'];

it(`the stored records of the packs ${PACKS.join(', ')} give the expected findings`, async () => {
  const { stdout, exitCode } = await execaNode(join(import.meta.dirname, '../../../tools/run.mjs'), ['corpus', ...PACKS], {
    reject: false,
  });
  expect(stdout).toMatch(/ 0 differ$/);
  expect(exitCode).toBe(0);
});
