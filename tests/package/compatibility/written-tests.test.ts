import { readFileSync } from 'node:fs';
import { cp, mkdtemp, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { globSync } from 'tinyglobby';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';

const root = join(import.meta.dirname, '../../..');
const released = join(root, 'fixtures/released');

/** Runs the files one after the other in one worker, which loads Vitest and the lab once. Returns the JUnit report of each file. */
async function runVitest(cwd: string, files: readonly string[]) {
  const report = join(cwd, 'junit.xml');
  const options = ['--no-cache', '--no-isolate', '--maxWorkers=1', '--reporter=default', '--reporter=junit', `--outputFile=${report}`];
  const args = [join(root, 'node_modules/vitest/vitest.mjs'), 'run', ...options, ...files];
  const { exitCode, all } = await execa(process.execPath, args, { cwd, env: { NO_COLOR: '1' }, reject: false, all: true });
  const xml = await readFile(report, 'utf8').catch((cause) => Promise.reject(new Error(all, { cause })));
  await rm(report);
  const suites = xml.split('<testsuite ');
  return { exitCode, all, reportOf: (file: string) => suites.find((suite) => suite.startsWith(`name="${file}"`)) };
}

type Run = Awaited<ReturnType<typeof runVitest>>;

function expectToPass(file: string, { exitCode, all, reportOf }: Run): void {
  const tests = readFileSync(join(released, file), 'utf8').match(/^ *test\(/gm) ?? expect.unreachable();
  expect(reportOf(file)).toContain(`tests="${tests.length}" failures="0" errors="0" skipped="0"`);
  expect(exitCode, all).toBe(0);
}

// Earlier releases keep only their data, so every test is one of the last release.
const writtenFiles = (pattern: string) => globSync(`*/written/${pattern}`, { cwd: released });
let cwd: string;

// The project has today's packages, and the folders that the last release's `reproduce` wrote.
beforeAll(async () => {
  cwd = await mkdtemp(join(tmpdir(), 'aisbf-check-written-'));
  for (const file of writtenFiles('**')) await cp(join(released, file), join(cwd, file));
  await symlink(join(root, 'node_modules'), join(cwd, 'node_modules'));
  await writeFile(join(cwd, 'package.json'), '{ "type": "module" }');
  // Vitest would transform linked packages, which it does not do with installed ones.
  await writeFile(join(cwd, 'vitest.config.mjs'), 'export default { test: { server: { deps: { external: [/dist/] } } } };');
});
afterAll(() => rm(cwd, { recursive: true, force: true }));

describe('a reproduction', () => {
  const files = writtenFiles('*/repro.test.ts');
  let run: Run;

  beforeAll(async () => {
    run = await runVitest(cwd, files);
  });

  test.each(files)('%s passes', (file) => expectToPass(file, run));
});

describe('a regression test', () => {
  const files = writtenFiles('*/regression.test.ts');
  let broken: Run;
  let repaired: Run;

  beforeAll(async () => {
    broken = await runVitest(cwd, files);
    for (const file of files) {
      const rotations = join(cwd, dirname(file), '../aisbf/rotations.json');
      await writeFile(rotations, (await readFile(rotations, 'utf8')).replace('"weight": 5', '"weight": 50'));
    }
    repaired = await runVitest(cwd, files);
  });

  test.each(files)('%s fails until the files are repaired', (file) => {
    expect(broken.reportOf(file)).toMatch(/<failure .*No idea\..*<\/failure>/s);
    expect(broken.exitCode).toBe(1);
    expectToPass(file, repaired);
  });
});
