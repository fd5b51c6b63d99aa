import { cp, mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { type Job, runAction } from './composite-action.js';
import { startEmptyRegistry } from './registry.js';

/** A fast fake of the build of a checkout. It writes a program that prints the registry which npm was configured to use. */
const BUILD = `
const fs = require('node:fs');
const registry = require('node:child_process').execSync('npm config get registry');
fs.mkdirSync('packages/aisbf-check/bin', { recursive: true });
fs.writeFileSync('packages/aisbf-check/bin/aisbf-check.js', '#!/bin/sh\\necho built with ' + registry, { mode: 0o755 });
`;

/** Creates a project with this `.npmrc` and no installed packages, and an unbuilt checkout of the action. */
async function jobWith(npmrc: string): Promise<Job> {
  const folder = await mkdtemp(join(tmpdir(), 'aisbf-check-action-install-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true }));
  const [workspace, action] = [join(folder, 'project'), join(folder, 'action')];
  await mkdir(workspace);
  await writeFile(join(workspace, '.npmrc'), npmrc);
  await cp(join(import.meta.dirname, '../../../action.yml'), join(action, 'action.yml'));
  await writeFile(join(action, 'package.json'), JSON.stringify({ scripts: { build: 'node build.cjs' } }));
  await writeFile(join(action, 'package-lock.json'), JSON.stringify({ lockfileVersion: 3, packages: {} }));
  await writeFile(join(action, 'build.cjs'), BUILD);
  // npm's environment variables would override the file.
  const inherited = Object.keys(process.env).filter((name) => /^npm_config_/i.test(name));
  const env = { ...Object.fromEntries(inherited.map((name) => [name, undefined])), HOME: folder };
  return { workspace, action, temporary: join(folder, 'temporary'), token: 'job-token', env };
}

test.each(['gate', 'nightly'])(
  '%s builds the checkout of the action, and requests none of our packages from a registry',
  async (command) => {
    await using registry = await startEmptyRegistry();
    const { exitCode, log } = await runAction(await jobWith(`registry=${registry.url}\nupdate-notifier=false`), { command });
    expect({ exitCode, log }).toEqual({ exitCode: 0, log: expect.stringContaining(`built with ${registry.url}`) });
    expect(registry.requested).toEqual([]);
  },
);

test.each([
  { packages: 'aisbf-check@0.1.0' },
  { packages: 'vitest@4 aisbf-check-nightly' },
  { command: 'npx aisbf-check' },
  { command: 'npx --yes aisbf-check@latest' },
])('refuses to install %j from the public registry', async (inputs) => {
  // Offline, npm sends no request even if the action does not refuse.
  const { exitCode, log } = await runAction(await jobWith('registry=https://registry.npmjs.org/\noffline=true'), inputs);
  expect({ exitCode, log }).toEqual({ exitCode: 1, log: expect.stringContaining('is not published on the public npm registry') });
});

test('requests the packages of the input from the registry of the project', async () => {
  await using registry = await startEmptyRegistry();
  await runAction(await jobWith(`registry=${registry.url}`), { packages: 'aisbf-check@0.1.0' });
  expect(registry.requested).toContain('/aisbf-check');
});
