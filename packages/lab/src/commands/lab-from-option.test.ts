import { cp, mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { planLabFrom } from './lab-from-option.js';

const written = join(import.meta.dirname, '../../../../fixtures/released/10939ff9/written');
const [withFiles, withFaults] = [join(written, 'on-files'), join(written, 'node-refuses-listing')];
const config = [join(written, 'aisbf')];

test('--config decides which of the two labs in a folder starts', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-test-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const source of [withFiles, withFaults]) await cp(source, folder, { recursive: true });
  const onFiles = await planLabFrom(folder, { config });
  expect(onFiles.shape?.spec.config).toBeDefined();
  expect(onFiles.replay?.providers).toMatchObject([{ response: { text: 'No idea.' } }]);
  expect(await planLabFrom(folder, {})).toEqual(await planLabFrom(withFaults, {}));
});

test('a folder with only the other lab is refused', async () => {
  await expect(planLabFrom(withFiles, {})).rejects.toThrow('Please add --config DIR');
  await expect(planLabFrom(withFaults, { config })).rejects.toThrow('omit --config');
});
