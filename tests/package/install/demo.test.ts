import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { repositoryIn } from '../../support/repository.js';
import { npmEnv } from '../../support/tarballs.js';

test("the demo runs in a fresh clone without development packages, and README's install then gives a command and its types", async () => {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-demo-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const clone = join(folder, 'aisbf-check');
  await repositoryIn(clone);
  const run = execa({ cwd: clone, env: { ...npmEnv(), NO_COLOR: '1', npm_config_prefer_offline: 'true' } });

  const { stdout } = await run`npm run --silent demo`;
  const readme = await readFile(join(clone, 'README.md'), 'utf8');
  const [spec = '', results = ''] = [...readme.matchAll(/^```\w+\n(.*?)\n```/gms)].map(([, block]) => block);
  for (const shown of [spec, ...results.split('\n')]) expect(stdout).toContain(shown);
  expect(stdout).toMatch(/Duration .*node-3 does not use the shared database/s);
  expect(stdout.split('\n').length).toBeLessThanOrEqual(40);
  const tools = ['knip', '@biomejs/biome', '@aws-sdk/client-s3'].map((name) => `node_modules/${name}`);
  expect([...tools, 'tools/test-deps/node_modules'].filter((path) => existsSync(join(clone, path)))).toEqual([]);

  const installCommands = /into a new project:\n\n```sh\n(.*?)\n```/s.exec(readme)?.[1] ?? expect.unreachable('README shows no install');
  await run`sh -ec ${installCommands}`;
  const project = join(folder, 'cluster-tests');
  expect((await run({ cwd: project })`npx --no-install aisbf-check --help`).stdout).toContain('gate');
  expect(existsSync(join(project, 'node_modules/aisbf-check/dist/public/index.d.ts'))).toBe(true);
}, 1_800_000);
