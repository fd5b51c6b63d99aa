import { expect, test } from 'vitest';
import { type Invocation, needsNpx, runnableAs } from './runnable.js';

const project = '/srv/my shop/node_modules';
const npx: Invocation = {
  program: `${project}/.bin/aisbf-check`,
  env: { PATH: `${project}/.bin:/usr/bin`, npm_command: 'exec' },
  packagePath: `${project}/aisbf-check/dist`,
};

test.each<readonly [string, Partial<Invocation>, boolean]>([
  ['by npx', {}, true],
  ['by a script of package.json', { env: { PATH: `${project}/.bin:/usr/bin`, npm_lifecycle_event: 'check' } }, true],
  ['by its path in the project', { env: { PATH: '/usr/bin' } }, true],
  ['by node', { program: `${project}/aisbf-check/bin/aisbf-check.js`, env: {} }, true],
  ['with the folder on the PATH, as in the container image', { env: { PATH: `/usr/bin:${project}/.bin` } }, false],
  [
    'installed for everybody',
    { program: '/usr/local/bin/aisbf-check', packagePath: '/usr/local/lib/node_modules/aisbf-check/dist' },
    false,
  ],
  ['in the repository', { program: '/src/packages/aisbf-check/bin/aisbf-check.js', packagePath: '/src/packages/aisbf-check/dist' }, false],
  ['as a library of a test suite', { program: `${project}/vitest/vitest.mjs` }, true],
])('detects whether npx is needed when started %s', (_how, start, needs) => {
  expect(needsNpx({ ...npx, ...start })).toBe(needs);
});

test.each([
  ['Next: aisbf-check doctor', 'Next: npx --no-install aisbf-check doctor'],
  ['(`aisbf-check explain grants`)', '(`npx --no-install aisbf-check explain grants`)'],
  ['    aisbf-check lab --fault x -- aisbf-check diagnose', '    npx --no-install aisbf-check lab --fault x -- aisbf-check diagnose'],
  ['\u001b[2mexplain\u001b[22maisbf-check explain x', '\u001b[2mexplain\u001b[22mnpx --no-install aisbf-check explain x'],
  ['Please see aisbf-check --help.', 'Please see npx --no-install aisbf-check --help.'],
])('adds npx to %s, and only once', (text, shown) => {
  expect(runnableAs(text, npx)).toBe(shown);
  expect(runnableAs(shown, npx)).toBe(shown);
  expect(runnableAs(text, { ...npx, program: '/usr/bin/aisbf-check' })).toBe(text);
});

test.each([
  'npx --no-install aisbf-check diagnose',
  'npx --no-install\n    aisbf-check diagnose',
  'node_modules/.bin/aisbf-check diagnose',
  'aisbf-check 0.1.0 labels the rows',
  'aisbf-check diagnoses clusters',
  'the package aisbf-check-lab',
  'Usage: aisbf-check lab [options]',
])('leaves %s unchanged', (text) => {
  expect(runnableAs(text, npx)).toBe(text);
});
