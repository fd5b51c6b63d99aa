import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';

const scripts = join(import.meta.dirname, '../../../scripts');

/** Evaluates JavaScript in the scripts folder, with an empty PATH. */
const evaluate = (code: string, env: Readonly<Record<string, string>> = {}) =>
  execa(process.execPath, ['--input-type=module', '--eval', code], { cwd: scripts, env: { PATH: '', ...env }, reject: false });

test('no script starts npm or npx by name, which fails on Windows', () => {
  const byName = readdirSync(scripts, { recursive: true, encoding: 'utf8' })
    .filter((name) => name.endsWith('.mjs'))
    .filter((name) => /\b(spawn|spawnSync|execFileSync|execa)\('np[mx]'/.test(readFileSync(join(scripts, name), 'utf8')));
  expect(byName).toEqual([]);
});

test('inside an npm script, npm starts without being on the PATH', async () => {
  const { stdout: variables } = await execa('npm', ['run', 'env']);
  const npm = /^npm_execpath=(.*)$/m.exec(variables)?.[1] ?? '';
  const code = "import { spawnNpm } from './npm.mjs'; spawnNpm(['--version'], { stdio: 'inherit' });";
  expect((await evaluate(code, { npm_execpath: npm })).stdout).toMatch(/^\d+\.\d+\.\d+$/);
});

test('outside an npm script, Windows starts npm through its shell, with quoted arguments', async () => {
  const code = `import { npmCommand } from './npm.mjs';
    console.log(JSON.stringify(npmCommand(['pack', 'C:/My Files'], { platform: 'win32', env: {} })));`;
  expect(JSON.parse((await evaluate(code)).stdout)).toEqual({ program: 'npm "pack" "C:/My Files"', args: [], shell: true });
});

test.each(['demo', 'test'])('on Windows, npm run %s refuses before it installs or starts anything', async (script) => {
  // A script that went on would end at its first program, so it starts no lab under the false platform.
  const code = `Object.defineProperty(process, 'platform', { value: 'win32' });
    const processes = (await import('node:child_process')).default;
    processes.spawnSync = () => process.exit(99);
    (await import('node:module')).syncBuiltinESMExports();
    await import('./${script}.mjs');`;
  expect(await evaluate(code)).toMatchObject({
    exitCode: 1,
    stderr: 'Failed to set up the lab: it does not run on Windows. Please use WSL.',
  });
});
