import { readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { installLocked, packInto } from '../../support/tarballs.js';

const root = join(import.meta.dirname, '../../..');
const guide = readFileSync(join(root, 'docs/lab-other-runners.md'), 'utf8');

/** `npm run setup` installs these in the versions of our lock file, so the guide's `npm install` is replaced by a link. */
const PROGRAM_BY_PACKAGE: Readonly<Record<string, string>> = { '@playwright/test': 'playwright', jest: 'jest' };

let project: string;

beforeAll(async () => {
  project = await realpath(await mkdtemp(join(tmpdir(), 'aisbf-check runners-')));
  await cp(join(root, 'examples/lab'), project, { recursive: true });
  await installLocked(project, ...Object.values(await packInto(project)));
  // The runners keep caches in the temporary folder.
  await mkdir(join(project, 'tmp'));
});
afterAll(() => rm(project, { recursive: true, force: true, maxRetries: 3 }));

async function linkPackage(name: string): Promise<void> {
  for (const path of [name, `.bin/${PROGRAM_BY_PACKAGE[name]}`]) {
    const link = join(project, 'node_modules', path);
    await mkdir(dirname(link), { recursive: true });
    await symlink(join(root, 'tools/test-deps/node_modules', path), link);
  }
}

/** Writes each file that a section shows, under the name in its first line, and runs the section's commands. */
async function followSection(heading: string) {
  const section = guide.split(/^## /m).find((text) => text.startsWith(`${heading}\n`)) ?? '';
  for (const [, code = '', path = ''] of section.matchAll(/^```(?:ts|js|python)\n((?:\/\/|#) (\S+)\n.*?)^```$/gms)) {
    await mkdir(dirname(join(project, path)), { recursive: true });
    await writeFile(join(project, path), code);
  }
  const [, commands = ''] = /^```sh\n(.*?)^```$/ms.exec(section) ?? [];
  const [install = '', name] = /^npm install --save-dev (\S+)\n/.exec(commands) ?? [];
  if (name !== undefined) await linkPackage(name);
  const env = { TMPDIR: join(project, 'tmp') };
  return execa('sh', ['-ec', commands.slice(install.length)], { cwd: project, env, stdin: 'ignore', all: true, reject: false });
}

test.each([
  ['Playwright Test', /\b2 passed \(/],
  ['Jest', /^Tests: +2 passed, 2 total$/m],
  ['pytest', /= 2 passed in /],
])('the section on %s passes as printed, with the tarballs', async (heading, summary) => {
  const { exitCode, all } = await followSection(heading);
  expect(exitCode, all).toBe(0);
  expect(stripVTControlCharacters(all)).toMatch(summary);
});
