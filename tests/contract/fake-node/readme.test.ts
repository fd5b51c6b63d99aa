import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { install, packInto } from '../../support/tarballs.js';

const root = fileURLToPath(new URL('../../..', import.meta.url));

/** A project that has the package as it is published, and Vitest. */
let project: string;
let examples: readonly { readonly language: string; readonly code: string }[];

beforeAll(async () => {
  project = await mkdtemp(join(tmpdir(), 'fake-aisbf-readme-'));
  const readme = await readFile(join(root, 'packages', 'fake-aisbf', 'README.md'), 'utf8');
  examples = [...readme.matchAll(/^```(\w+)\n(.*?)^```$/gms)].map(([, language = '', code = '']) => ({ language, code }));
  await writeFile(join(project, 'package.json'), JSON.stringify({ name: 'client', private: true, type: 'module' }));
  const tarballs = await packInto(project);
  await install(project, tarballs['aisbf-check'], tarballs['fake-aisbf'], 'vitest@4', 'msw@2', 'openai@6');
}, 600_000);
afterAll(() => rm(project, { recursive: true, force: true }));

test('the first example prints the output that its comment shows', async () => {
  const code = examples.find(({ language }) => language === 'js')?.code ?? '';
  await writeFile(join(project, 'example.js'), code);
  const { stdout } = await execa(process.execPath, ['example.js'], { cwd: project });
  expect(stdout).toBe('hello from alpha n=1 model=chat-model');
  expect(code).toContain(`// ${stdout}`);
});

test('the example tests, with a port and with msw, type-check and pass', async () => {
  const tests = examples.filter(({ language }) => language === 'ts').map(({ code }, index) => ({ file: `client-${index}.test.ts`, code }));
  for (const { file, code } of tests) await writeFile(join(project, file), code);
  const options = [
    '--noEmit',
    '--strict',
    '--skipLibCheck',
    '--module',
    'nodenext',
    '--target',
    'es2023',
    '--lib',
    'es2023,dom,esnext.disposable',
  ];
  const tsc = join(root, 'node_modules', 'typescript', 'bin', 'tsc');
  const types = await execa(process.execPath, [tsc, ...options, ...tests.map(({ file }) => file)], { cwd: project, reject: false });
  expect(types).toMatchObject({ stdout: '', exitCode: 0 });
  // Vitest's default of 5 s is too short on a machine that runs labs at the same time.
  const limits = ['--testTimeout=120000', '--hookTimeout=120000'];
  const { exitCode, stdout } = await execa('npx', ['--no-install', 'vitest', 'run', ...limits], { cwd: project, reject: false });
  expect(stdout).toContain('2 passed');
  expect(exitCode).toBe(0);
});

test('the command is installed', async () => {
  const { stdout } = await execa('npx', ['--no-install', 'fake-aisbf', '--help'], { cwd: project });
  expect(stdout).toContain('Usage: fake-aisbf');
});
