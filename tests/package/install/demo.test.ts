import { existsSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { repositoryIn } from '../../support/repository.js';
import { npmEnv } from '../../support/tarballs.js';

test('the demo runs in a fresh clone without development packages, and a later pack still has its declarations', async () => {
  const clone = await mkdtemp(join(tmpdir(), 'aisbf-check-demo-'));
  onTestFinished(() => rm(clone, { recursive: true, force: true }));
  await repositoryIn(clone);
  const run = execa({ cwd: clone, env: { ...npmEnv(), npm_config_prefer_offline: 'true' } });

  expect((await run`npm run demo`).stdout).toContain('Found the faulty node: aisbf-2');
  const tools = ['vitest', 'knip', '@biomejs/biome', '@aws-sdk/client-s3'].map((name) => `node_modules/${name}`);
  expect([...tools, 'tools/test-deps/node_modules'].filter((path) => existsSync(join(clone, path)))).toEqual([]);

  await run`npm run pack`;
  expect(existsSync(join(clone, 'packages/aisbf-check/dist/public/index.d.ts'))).toBe(true);
}, 1_800_000);
