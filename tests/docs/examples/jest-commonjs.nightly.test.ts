import { readFileSync } from 'node:fs';
import { cp, mkdir, mkdtemp, realpath, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { installLocked, packInto } from '../../support/tarballs.js';

const root = join(import.meta.dirname, '../../..');
const testTools = join(root, 'tools/test-deps/node_modules');
const guide = readFileSync(join(root, 'docs/lab-other-runners.md'), 'utf8');
const section = guide.split(/^## /m).find((text) => text.startsWith('Jest with CommonJS\n')) ?? '';
const shown = (pattern: RegExp): string => pattern.exec(section)?.[1] ?? expect.unreachable(`the guide lacks ${pattern}`);

/** The guide describes this test only in words. */
const FAKE_NODE_TEST = `/** @jest-environment ./fake-environment.cjs */
import type * as fakes from 'aisbf-check/fake';

declare const startFakeAisbf: typeof fakes.startFakeAisbf;

test('a fake node starts', async () => {
  const node = await startFakeAisbf({ models: ['rotation/support'] });
  const text = await (await fetch(node.url)).text();
  await node.stop();
  expect(text).toContain('support');
}, 60_000);
`;

/** Each expected error shows that a type is not `any`, also one that comes from another of our packages. */
const USES_TYPES = `import type { startFakeAisbf } from 'aisbf-check/fake';
import type { Lab } from 'aisbf-check/lab';
// @ts-expect-error
export const url = (lab: Lab): number => lab.clientOptions().baseURL;
// @ts-expect-error
export const behave = (lab: Lab) => lab.upstreams.behave('alpha', { kind: 'unknown' });
// @ts-expect-error
export const inject = (lab: Lab) => lab.inject('balancer-slow', { parameters: { delayMs: '1' } });
// @ts-expect-error
export const start = (fake: typeof startFakeAisbf) => fake({ models: 1 });
`;

let project: string;
const write = (name: string, text: string) => writeFile(join(project, name), text);

beforeAll(async () => {
  project = await realpath(await mkdtemp(join(tmpdir(), 'aisbf-check commonjs-')));
  await write('package.json', '{ "private": true }');
  await installLocked(project, ...Object.values(await packInto(project)));
  // `npm run setup` installs these in the versions of our lock file.
  for (const name of ['jest-environment-node', 'ts-jest', '@swc/jest', '@types/jest']) {
    await mkdir(dirname(join(project, 'node_modules', name)), { recursive: true });
    await symlink(join(testTools, name), join(project, 'node_modules', name));
  }
  for (const name of ['aisbf-check.yaml', 'aisbf', 'specs'])
    await cp(join(root, 'examples/lab', name), join(project, name), { recursive: true });
  const compilerOptions = { module: 'commonjs', target: 'es2022', strict: true, esModuleInterop: true, skipLibCheck: true };
  await write('tsconfig.json', JSON.stringify({ compilerOptions }));
  const environment = shown(/^```js\n(.*?)^```$/ms);
  await write('lab-environment.cjs', environment);
  await write('lab.test.ts', shown(/^```ts\n(.*?)^```$/ms));
  await write('fake-environment.cjs', environment.replace('super.setup();', `$&\n${shown(/`(this\.global\.startFakeAisbf.*?)`/)}`));
  await write('fake.test.ts', FAKE_NODE_TEST);
});
afterAll(() => rm(project, { recursive: true, force: true, maxRetries: 3 }));

const run = (program: string, ...words: readonly string[]) =>
  execa(join(testTools, '.bin', program), words, { cwd: project, stdin: 'ignore', all: true, reject: false });

test.each(['ts-jest', '@swc/jest'])("the guide's environment passes on a lab and a fake node under %s", async (transformer) => {
  const config = { transform: { '\\.ts$': transformer }, cacheDirectory: join(project, 'cache') };
  const { exitCode, all } = await run('jest', '--runInBand', '--config', JSON.stringify(config));
  expect(exitCode, all).toBe(0);
  expect(stripVTControlCharacters(all)).toMatch(/^Tests: +2 passed, 2 total$/m);
});

test('the lab and the fake node have their types under "module": "commonjs"', async () => {
  await write('uses-types.ts', USES_TYPES);
  const { exitCode, all } = await run('tsc', '--noEmit');
  expect({ exitCode, all }).toEqual({ exitCode: 0, all: '' });
});
