import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { loadCluster } from 'aisbf-check/runs';
import { expect, onTestFinished, test } from 'vitest';
import { requireNotifyValues } from './require-notify-values.js';

test('a missing value under notify fails only commands that notify', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-notify-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const file = join(folder, 'cluster.yaml');
  await writeFile(
    file,
    `nodes: [http://n1]\nnotify: { webhook: "\${HOOK}", github: { repository: a/b, token: { file: gone }, api: "\${API}" } }`,
  );
  const { notify } = await loadCluster(file, {});
  expect(() => requireNotifyValues(notify)).toThrow(/HOOK is not set; .*gone cannot be read; .*API is not set/);
});
