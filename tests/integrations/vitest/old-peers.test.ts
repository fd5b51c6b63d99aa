import { execa } from 'execa';
import { expect, test } from 'vitest';
import { aProject, PLAIN_CONFIG, pluginConfig } from './project.js';

/** Makes a package report another version. tests/package/install/peers.nightly.test.ts installs real old releases. */
function envWithVersion(name: string, version: string) {
  const source = `import { createRequire } from 'node:module';
createRequire(${JSON.stringify(import.meta.url)})('${name}/package.json').version = '${version}';`;
  return { NODE_OPTIONS: `--import=data:text/javascript;base64,${btoa(source)}` };
}

test('the plugin names the Vitest that it needs', async () => {
  const project = await aProject({ 'vitest.config.mjs': pluginConfig() }, envWithVersion('vitest', '4.1.0'));
  const { all, exitCode } = await project.vitest('run');
  expect(all).toContain('Failed to run the specs: Vitest 4.1.0 is too old. Please update to Vitest 5, or run aisbf-check gate.');
  expect(exitCode).toBe(1);
});

test('each helper for test files names the Vitest that it needs', async () => {
  const calling = (helper: string, entry: string) => `import { ${helper} } from 'aisbf-check/${entry}';\nawait ${helper}({});`;
  const files = {
    'vitest.config.mjs': PLAIN_CONFIG,
    'a.test.mjs': calling('clusterTests', 'vitest'),
    'b.test.mjs': calling('testWithLab', 'lab/vitest'),
    'c.test.mjs': calling('drillTests', 'lab/vitest'),
  };
  const project = await aProject(files, envWithVersion('vitest', '4.1.0'));
  const { stdout } = await project.vitest('run', '--reporter=json', '--outputFile=run.json');
  const message = expect.stringContaining('Vitest 4.1.0 is too old. Please update to Vitest 5');
  expect(JSON.parse(await project.read('run.json')).testResults, stdout).toMatchObject([{ message }, { message }, { message }]);
});

test.for([
  ['2.12.0', /Failed to mock AISBF: msw 2\.12\.0 is too old\. Please update to msw 3, or call startFakeAisbf\./],
  ['3.0.0', /^$/],
] as const)('mockAisbf beside msw %s', async ([version, expected]) => {
  const script = "await (await import('fake-aisbf/msw')).mockAisbf()";
  const options = { cwd: import.meta.dirname, env: envWithVersion('msw', version), reject: false };
  expect((await execa(process.execPath, ['--input-type=module', '--eval', script], options)).stderr).toMatch(expected);
});
