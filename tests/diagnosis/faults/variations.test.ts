import { mkdtemp, rm, stat } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { allChecks, assessOnItsDay, readRecord } from 'aisbf-check';
import { execa } from 'execa';
import { expect, it, onTestFinished } from 'vitest';
import { findProgram } from '../../../packages/lab/src/variations/programs.js';
import { allVariations } from '../../../packages/lab/src/variations/registry.js';
import { brokenVerdictRules } from '../../../tools/corpus/verdict-rules.js';
import { drawSample } from '../../support/sample.js';
import { scenarioSeed } from '../../support/scenario-seed.js';

const tool = fileURLToPath(new URL('../../../packages/aisbf-check/bin/aisbf-check.js', import.meta.url));
const seed = scenarioSeed();

/** The variations that do not depend on this machine's speed, and whose programs are installed. */
const steady = allVariations.filter(({ unsteady, needs = [] }) => !unsteady && needs.every(findProgram));
// A nightly run also takes only one of each, because a separate job runs them all.
const withProgram = drawSample(
  steady.filter(({ needs }) => needs !== undefined),
  1,
  seed,
).slice(0, 1);
const without = drawSample(
  steady.filter(({ needs }) => needs === undefined),
  1,
  seed,
).slice(0, 1);
const ids = [...withProgram, ...without].map(({ id }) => id);

it(`healthy clusters pass, and the score resumes on their records (${ids.join(', ')}, AISBF_CHECK_SEED=${seed})`, async () => {
  const folder = await mkdtemp(join(tmpdir(), 'variations-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const score = (...words: readonly string[]) =>
    execa(process.execPath, [tool, 'score', '--variations', '--records', folder, ...words], { reject: false });
  const allRight = {
    stdout: `alone: ${ids.length} of ${ids.length} right; accused 0, inconclusive 0, missed 0, not-run 0, harmed 0`,
    exitCode: 0,
  };
  const record = join(folder, `${ids[0]}.ndjson`);

  expect(await score('--seed', String(seed), '--jobs', '1', ...ids.flatMap((id) => ['--variation', id]))).toMatchObject(allRight);

  for (const id of ids) expect(brokenVerdictRules(assessOnItsDay(await readRecord(join(folder, `${id}.ndjson`)), allChecks))).toEqual([]);

  const { mtimeMs } = await stat(record);
  expect(await score()).toMatchObject(allRight);
  expect(await stat(record)).toMatchObject({ mtimeMs });

  await rm(record);
  expect(await score('--judge-only')).toMatchObject({
    stdout: expect.stringContaining(`${ids[0]} not-run: it has no record`),
    exitCode: 1,
  });
  expect(await score('--seed', String(seed + 1))).toMatchObject({ stderr: expect.stringContaining('Failed to resume'), exitCode: 64 });
});
