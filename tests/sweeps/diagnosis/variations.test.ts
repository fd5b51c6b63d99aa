import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { allChecks, assessOnItsDay, readRecord } from 'aisbf-check/runs';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { brokenVerdictRules } from '../../../tools/corpus/verdict-rules.js';
import { SEED } from '../../support/seed.js';

const tool = fileURLToPath(new URL('../../../tools/run.mjs', import.meta.url));

/** This variation needs the nginx that `npm run setup -- --balancers` unpacks. */
const ids = ['nginx-keepalive'];

it(`healthy clusters pass, and the score resumes on their records (${ids.join(', ')})`, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'variations-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const score = (...words: readonly string[]) =>
    execa(process.execPath, [tool, 'score', '--variations', '--records', folder, ...words], { reject: false });
  const allRight = {
    stdout: `alone: ${ids.length} of ${ids.length} right; accused 0, inconclusive 0, missed 0, not-run 0, harmed 0`,
    exitCode: 0,
  };
  const record = join(folder, `${ids[0]}.ndjson`);

  expect(await score('--seed', String(SEED), '--jobs', '1', ...ids.flatMap((id) => ['--variation', id]))).toMatchObject(allRight);

  for (const id of ids) expect(brokenVerdictRules(assessOnItsDay(await readRecord(join(folder, `${id}.ndjson`)), allChecks))).toEqual([]);

  const { mtimeMs } = await stat(record);
  expect(await score()).toMatchObject(allRight);
  expect(await stat(record)).toMatchObject({ mtimeMs });

  await rm(record);
  expect(await score('--judge-only')).toMatchObject({
    stdout: expect.stringContaining(`${ids[0]} not-run: it has no record`),
    exitCode: 1,
  });
  expect(await score('--judge-only', '--allow-misses', '1')).toMatchObject({ exitCode: 0 });
  expect(await score('--seed', String(SEED + 1))).toMatchObject({ stderr: expect.stringContaining('Failed to resume'), exitCode: 64 });
});
